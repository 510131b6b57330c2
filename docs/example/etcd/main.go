// This driver runs etcd's Raft library through the transitions of the TLA+ spec that the library publishes.
package main

import (
	"fmt"
	"io"
	"log"
	"slices"

	"boundedqueue/tla"

	"go.etcd.io/raft/v3"
)

type cluster struct {
	servers []*server           // server i is at index i-1
	mail    map[messageKey]bool // the messages in flight
	sent    tla.Set             // the messages sent in the last Ready step

	atWork int        // the server that is processing an input and is not Ready yet, or 0
	cause  tla.Values // the message that it is handling, if any

	// hasDeviated is set by a known deviation. The steps that replay has sent in advance are then refused, so that Load
	// finds the servers as the deviation left them.
	hasDeviated bool
}

func (c *cluster) Start(state tla.Values) error {
	c.hasDeviated = false
	return c.Load(state)
}

// reactions are the follow-up actions that an input can trigger. The spec takes a step for each of them, but the
// library performs them all at once, so the state is compared only when the server is Ready.
var reactions = []string{
	"Deliver", "RequestVote", "BecomeLeader", "StepDownToFollower", "ClientRequest", "AppendEntriesToSelf",
	"AdvanceCommitIndex",
}

func (c *cluster) Ignores() []string { return reactions }

func (c *cluster) Perform(step tla.Step) error {
	i, _ := step.Args["i"].(int)
	m, _ := step.Args["m"].(tla.Values)
	if m != nil {
		i = m["mdest"].(int)
	}
	switch {
	case c.hasDeviated:
		return fmt.Errorf("%w: only Start or Load can follow a known deviation", tla.ErrRefused)
	case c.atWork == 0:
		return c.begin(step, i, m)
	case c.atWork == i && step.Action == "Ready":
		return c.end()
	case c.atWork == i && slices.Contains(reactions, step.Action):
		return nil
	}
	return fmt.Errorf("%w: server %d is at work", tla.ErrRefused, c.atWork)
}

// begin passes an input to a server. If the input is rejected, the state is unchanged.
func (c *cluster) begin(step tla.Step, i int, m tla.Values) error {
	s := c.servers[i-1]
	before := s.view
	switch step.Action {
	case "Restart":
		s.restart()
		return nil
	case "Timeout":
		if err := s.campaign(); err != nil {
			return err
		}
		if before.Role == "Leader" && s.observe().equal(before) {
			return fmt.Errorf("%w: it is the leader", tla.ErrRefused)
		}
	case "ClientRequest":
		err := s.Propose([]byte("0"))
		if before.Role != "Leader" {
			return fmt.Errorf("%w: %v", tla.ErrRefused, err)
		}
		check(err)
	case "AppendEntriesInRangeToPeer":
		// The spec determines which entries a leader may send. Followers are tested with all of those messages.
		j, entries := step.Args["j"].(int), step.Args["range"].([]any)
		isKnown := step.Args["subtype"] == "app" && entries[0].(int) <= before.Match[j-1]
		if before.Role != "Leader" || i == j || isKnown || entries[1].(int) > len(before.Log)+1 {
			return fmt.Errorf("%w: no leader sends that", tla.ErrRefused)
		}
	case "Deliver":
		// The library handles a server's messages to itself when Advance is called.
		if isOwn := m["msource"] == m["mdest"]; !isOwn {
			key := keyOf(m)
			if !c.mail[key] && m["mtype"] != "AppendEntriesRequest" {
				return fmt.Errorf("%w: the library has not sent this", tla.ErrRefused)
			}
			delete(c.mail, key)
			if err := s.receive(m); err != nil {
				return err
			}
		}
	default:
		return fmt.Errorf("%w: server %d has nothing to do", tla.ErrRefused, i)
	}
	s.advance()
	c.atWork, c.cause = i, m
	return nil
}

// end persists the pending writes of the active server and sends its messages.
func (c *cluster) end() error {
	s := c.servers[c.atWork-1]
	before := s.view
	c.atWork, c.sent = 0, s.write()
	for _, m := range c.sent {
		c.mail[keyOf(m.(tla.Values))] = true
	}
	deviation := knownDeviation(s, before, c.cause, c.sent)
	c.hasDeviated = deviation != nil
	return deviation
}

// State returns the sent messages and, if no server is processing an input, the state of all servers.
func (c *cluster) State() (tla.Values, error) {
	if c.atWork != 0 {
		return tla.Values{"sent": c.sent}, nil
	}
	var terms, votes, commits, roles, logs []any
	var matches [][2]any
	for _, s := range c.servers {
		v := s.view
		terms, votes, commits = append(terms, v.Term), append(votes, v.Vote), append(commits, v.Commit)
		roles, logs = append(roles, v.Role), append(logs, specEntries(v.Log))
		// Only a leader has match indexes. They are compared once it has acknowledged its own new entries, which
		// versions up to 3.5 do one step earlier than the spec.
		if v.Role == "Leader" && (s.written == nil || len(s.written.Entries) == 0) {
			matches = append(matches, [2]any{s.id, v.Match})
		}
	}
	return tla.Values{
		"sent": c.sent, "currentTerm": terms, "votedFor": votes, "commitIndex": commits, "state": roles, "log": logs,
		"matchIndex": tla.Values{"#at": matches},
	}, nil
}

func main() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	check(tla.Drive(&cluster{}))
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
