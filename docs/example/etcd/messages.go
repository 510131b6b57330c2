package main

import (
	"slices"

	"boundedqueue/tla"

	"go.etcd.io/raft/v3/raftpb"
)

// A messageKey identifies a response or a vote request.
type messageKey [10]any

func keyOf(m tla.Values) messageKey {
	return messageKey{
		m["mtype"], m["msubtype"], m["msource"], m["mdest"], m["mterm"],
		m["mlastLogIndex"], m["mlastLogTerm"], m["mvoteGranted"], m["msuccess"], m["mmatchIndex"],
	}
}

// specMessage converts a library message to a spec message. It returns nil for a leader's appends and heartbeats.
func specMessage(message *raftpb.Message) tla.Values {
	m := tla.Values{"msource": number(message.From), "mdest": number(message.To), "mterm": number(message.Term)}
	index, isRejection := number(message.Index), *pointer[bool](message.Reject)
	switch *pointer[raftpb.MessageType](message.Type) {
	case raftpb.MsgVote:
		m["mtype"], m["mlastLogIndex"], m["mlastLogTerm"] = "RequestVoteRequest", index, number(message.LogTerm)
	case raftpb.MsgVoteResp:
		m["mtype"], m["mvoteGranted"] = "RequestVoteResponse", !isRejection
	case raftpb.MsgAppResp:
		m["mtype"], m["msubtype"], m["msuccess"], m["mmatchIndex"] = "AppendEntriesResponse", "app", !isRejection, index
		if isRejection {
			m["mmatchIndex"] = 0 // the library sends the index of the rejected entry instead
		}
	case raftpb.MsgHeartbeatResp:
		m["mtype"], m["msubtype"], m["msuccess"], m["mmatchIndex"] = "AppendEntriesResponse", "heartbeat", true, 0
	default:
		return nil
	}
	return m
}

// libraryMessage converts a spec message to a library message.
func libraryMessage(m tla.Values) *raftpb.Message {
	var message raftpb.Message
	setNumber(&message.From, m["msource"])
	setNumber(&message.To, m["mdest"])
	setNumber(&message.Term, m["mterm"])
	set(&message.Reject, new(m["mvoteGranted"] == false || m["msuccess"] == false))
	var kind raftpb.MessageType
	switch m["mtype"] {
	case "RequestVoteRequest":
		kind = raftpb.MsgVote
		setNumber(&message.Index, m["mlastLogIndex"])
		setNumber(&message.LogTerm, m["mlastLogTerm"])
	case "RequestVoteResponse":
		kind = raftpb.MsgVoteResp
	case "AppendEntriesRequest":
		kind = raftpb.MsgHeartbeat
		setNumber(&message.Commit, m["mcommitIndex"])
		if m["msubtype"] == "app" {
			kind = raftpb.MsgApp
			setNumber(&message.Index, m["mprevLogIndex"])
			setNumber(&message.LogTerm, m["mprevLogTerm"])
			setEntries(&message, termsOf(m["mentries"]))
		}
	case "AppendEntriesResponse":
		kind = raftpb.MsgHeartbeatResp
		if m["msubtype"] == "app" {
			kind = raftpb.MsgAppResp
			setNumber(&message.Index, m["mmatchIndex"])
		}
	}
	set(&message.Type, &kind)
	return &message
}

// setEntries gives a message one entry for each term, starting after the message's index.
func setEntries(message *raftpb.Message, terms []int) {
	message.Entries = slices.Grow(message.Entries, len(terms))[:len(terms)]
	for k, term := range terms {
		entry := raftpb.Entry{Data: []byte("0")}
		setNumber(&entry.Term, term)
		setNumber(&entry.Index, number(message.Index)+k+1)
		set(&message.Entries[k], &entry)
	}
}

// termsOf returns the terms of a sequence of spec entries.
func termsOf(entries any) (terms []int) {
	for _, entry := range entries.([]any) {
		terms = append(terms, entry.(tla.Values)["term"].(int))
	}
	return terms
}

func specEntries(terms []int) (entries []tla.Values) {
	for _, term := range terms {
		entries = append(entries, tla.Values{"term": term, "type": "ValueEntry", "value": tla.Values{"val": 0}})
	}
	return entries
}
