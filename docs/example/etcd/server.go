package main

import (
	"math"
	"reflect"
	"strings"

	"boundedqueue/tla"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// A server is a Raft node and its storage.
type server struct {
	*raft.RawNode
	id, clusterSize int
	disk            *raft.MemoryStorage
	// written has been persisted and sent, but Advance has not been called for it yet.
	written *raft.Ready
	view    view // as of the last write or restart

	votes      map[int]bool // the responses that peers gave in the server's last election
	leaderTerm int          // the highest term in which it has heard from a leader since it restarted
}

// A view is the part of a server's state that is compared with the spec.
type view struct {
	Term, Vote, Commit int
	Role               string
	Log                []int // the term of each persisted entry
	Match              []int // all 0, unless the server is the leader
}

func (v view) equal(other view) bool { return reflect.DeepEqual(v, other) }

func (s *server) observe() view {
	status := s.Status()
	v := view{
		Term: number(status.Term), Vote: number(status.Vote), Commit: number(status.Commit),
		Role: strings.TrimPrefix(status.RaftState.String(), "State"), Match: make([]int, s.clusterSize),
	}
	for k := range must(s.disk.LastIndex()) {
		v.Log = append(v.Log, int(must(s.disk.Term(k+1))))
	}
	for id, progress := range status.Progress {
		v.Match[id-1] = int(progress.Match)
	}
	return v
}

// restart creates a node from the server's storage.
func (s *server) restart() {
	s.RawNode = must(raft.NewRawNode(&raft.Config{
		ID: uint64(s.id), Storage: s.disk, ElectionTick: 10, HeartbeatTick: 1,
		MaxSizePerMsg: math.MaxUint64, MaxInflightMsgs: 256, DisableProposalForwarding: true,
	}))
	for k := range s.clusterSize {
		var change raftpb.ConfChange
		setNumber(&change.NodeId, k+1)
		s.ApplyConfChange(&change)
	}
	s.written, s.view, s.leaderTerm = nil, s.observe(), 0
}

func (s *server) campaign() error {
	s.votes = map[int]bool{}
	return s.Campaign()
}

// receive passes a spec message to the node.
func (s *server) receive(m tla.Values) error {
	switch term, peer := m["mterm"].(int), m["msource"].(int); {
	case m["mtype"] == "AppendEntriesRequest":
		s.leaderTerm = max(s.leaderTerm, term)
	case m["mtype"] == "RequestVoteResponse" && s.view.Role == "Candidate" && term == s.view.Term:
		s.votes[peer] = s.votes[peer] || m["mvoteGranted"].(bool)
	}
	s.advance()
	return pass(s.Step, libraryMessage(m))
}

// advance notifies the node that its last Ready has been persisted.
func (s *server) advance() {
	if s.written != nil {
		s.Advance(*s.written)
		s.written = nil
	}
}

// write persists the node's next Ready and returns its responses and vote requests as spec messages.
func (s *server) write() (messages tla.Set) {
	if s.advance(); s.HasReady() {
		ready := s.Ready()
		s.written = &ready
		if !raft.IsEmptyHardState(ready.HardState) {
			check(s.disk.SetHardState(ready.HardState))
		}
		check(s.disk.Append(ready.Entries))
		for _, message := range ready.Messages {
			if m := specMessage(pointer[raftpb.Message](message)); m != nil {
				messages = append(messages, m)
			}
		}
	}
	s.view = s.observe()
	return messages
}
