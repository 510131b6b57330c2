package main

import (
	"errors"
	"maps"
	"slices"

	"boundedqueue/tla"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// Load puts the cluster into a state of the spec. After a known deviation, it keeps the servers that are already in
// that state, because rebuilding a server would erase the effects of a bug that are not visible yet.
func (c *cluster) Load(state tla.Values) error {
	if state["atWork"] != 0 {
		return errors.New("a server that is at work cannot be loaded")
	}
	previous := *c
	*c = cluster{mail: map[messageKey]bool{}, sent: state["sent"].(tla.Set)}
	mail, _ := state["messages"].(tla.Function)
	for _, pair := range mail {
		c.mail[keyOf(pair[0].(tla.Values))] = true
	}
	for k := range state["state"].([]any) {
		if target := targetOf(state, k+1); previous.hasDeviated && target.matches(previous.servers[k]) {
			c.servers = append(c.servers, previous.servers[k])
		} else {
			c.servers = append(c.servers, target.build())
		}
	}
	return nil
}

// A target is the state of one server in the spec.
type target struct {
	view
	id           int
	votes        map[int]bool // the responses of its peers
	awaitsItself bool         // its own vote or acknowledgement is still in flight
}

func targetOf(state tla.Values, id int) target {
	of := func(variable string) any { return state[variable].([]any)[id-1] }
	t := target{id: id, votes: map[int]bool{}, view: view{
		Term: of("currentTerm").(int), Vote: of("votedFor").(int), Commit: of("commitIndex").(int),
		Role: of("state").(string), Log: termsOf(of("log")), Match: tla.As[[]int](of("matchIndex")),
	}}
	for _, voter := range of("votesResponded").(tla.Set) {
		t.votes[voter.(int)] = slices.Contains(of("votesGranted").(tla.Set), voter)
	}
	t.awaitsItself = t.Role == "Candidate" && !t.votes[id] || t.Role == "Leader" && t.Match[id-1] < len(t.Log)
	delete(t.votes, id)
	if t.Role != "Leader" {
		clear(t.Match)
	}
	return t
}

// matches reports whether a server that has received its messages to itself is in the target state.
func (t target) matches(s *server) bool {
	return !t.awaitsItself && t.equal(s.view) && (t.Role != "Candidate" || maps.Equal(t.votes, s.votes))
}

// build creates a server in the target state. A candidate or leader repeats its election, with the entries that it had
// at the time.
func (t target) build() *server {
	if t.Role == "Follower" {
		return t.follower(t.view)
	}
	older, _ := slices.BinarySearch(t.Log, t.Term)
	s := t.follower(view{Term: t.Term - 1, Commit: min(t.Commit, older), Log: t.Log[:older]})
	receive := func(peer int, m tla.Values) {
		m["msource"], m["mdest"], m["mterm"] = peer, t.id, t.Term
		check(s.receive(m))
		s.write()
	}
	proposeUpTo := func(length int) {
		for range length - len(s.view.Log) {
			s.advance()
			check(s.Propose([]byte("0")))
			s.write()
		}
	}
	check(s.campaign())
	s.write()
	for _, peer := range slices.Sorted(maps.Keys(t.votes)) {
		if s.view.Role == "Candidate" {
			receive(peer, tla.Values{"mtype": "RequestVoteResponse", "mvoteGranted": t.votes[peer]})
		}
	}
	if t.Role == "Leader" {
		if s.view.Role == "Candidate" {
			s.write() // a single server wins with its own vote
		}
		proposeUpTo(t.Match[t.id-1])
		for k, index := range t.Match {
			if k+1 != t.id && index != 0 {
				receive(k+1, tla.Values{"mtype": "AppendEntriesResponse", "msubtype": "app", "mmatchIndex": index})
			}
		}
		proposeUpTo(len(t.Log))
	}
	if !t.awaitsItself {
		s.write()
	}
	return s
}

// follower starts the server from a disk with the given contents.
func (t target) follower(disk view) *server {
	s := &server{id: t.id, clusterSize: len(t.Match), disk: raft.NewMemoryStorage()}
	var state raftpb.HardState
	setNumber(&state.Term, disk.Term)
	setNumber(&state.Vote, disk.Vote)
	setNumber(&state.Commit, disk.Commit)
	check(pass(s.disk.SetHardState, &state))
	var log raftpb.Message
	setEntries(&log, disk.Log)
	check(s.disk.Append(log.Entries))
	s.restart()
	return s
}
