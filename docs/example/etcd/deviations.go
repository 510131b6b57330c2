package main

import (
	"cmp"
	"os"

	"boundedqueue/tla"
)

// isStrict turns known deviations into ordinary differences.
var isStrict = os.Getenv("STRICT") != ""

// knownDeviation reports whether a server handled the message m in one of the ways in which the library intentionally
// differs from the spec (see README.md). Replay does not compare the state after a known deviation, so each case
// requires the exact state and response that the library should have.
func knownDeviation(s *server, before view, m tla.Values, sent tla.Set) error {
	if m == nil || isStrict {
		return nil
	}
	isOld, isVoteRequest := m["mterm"].(int) < before.Term, m["mtype"] == "RequestVoteRequest"
	var reason tla.Deviates
	var response tla.Values
	expected := before
	switch {
	case isOld && isVoteRequest:
		reason = "a vote request from an older term gets no response"
	case isOld && m["mtype"] == "AppendEntriesRequest":
		reason = "a leader of an older term gets no response"
	case m["mterm"] != before.Term:
		return nil
	case isVoteRequest && s.leaderTerm == before.Term && before.Vote == 0 && isUpToDate(m, before.Log):
		reason = "a server that knows the leader of its term rejects vote requests"
		response = tla.Values{"mtype": "RequestVoteResponse", "mvoteGranted": false}
	case m["mtype"] == "AppendEntriesRequest" && m["msubtype"] == "heartbeat" && before.Commit == 0 && m["mcommitIndex"] != 0:
		reason = "the first commit index may come with a heartbeat"
		response = tla.Values{"mtype": "AppendEntriesResponse", "msubtype": "heartbeat", "msuccess": true, "mmatchIndex": 0}
		expected.Commit = m["mcommitIndex"].(int)
	default:
		return nil
	}
	var responses tla.Set
	if response != nil {
		response["msource"], response["mdest"], response["mterm"] = s.id, m["msource"], before.Term
		responses = tla.Set{response}
	}
	if !s.view.equal(expected) || !tla.Equal(sent, responses) {
		return nil
	}
	return reason
}

// isUpToDate reports whether the candidate's log is up to date enough for a server with this log to vote for it.
func isUpToDate(request tla.Values, log []int) bool {
	return len(log) == 0 ||
		cmp.Or(request["mlastLogTerm"].(int)-log[len(log)-1], request["mlastLogIndex"].(int)-len(log)) >= 0
}
