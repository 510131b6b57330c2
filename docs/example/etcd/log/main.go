//go:build with_tla

// Log runs three servers on an unreliable network, and prints the trace log that the library emits when it is built with
// the with_tla tag. SEED is the random seed of the run.
package main

import (
	"encoding/json"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

const (
	clusterSize = 3
	steps       = 300
)

type server struct {
	*raft.RawNode
	id        uint64
	disk      *raft.MemoryStorage
	isRunning bool
}

// TraceEvent prints an event, except while the node is being set up, which the spec does not describe.
func (s *server) TraceEvent(event *raft.TracingEvent) {
	if s.isRunning {
		check(json.NewEncoder(os.Stdout).Encode(event))
	}
}

// start creates a node from the server's storage. With a maxMessageBytes of 0, each append has at most one entry.
func (s *server) start(maxMessageBytes uint64) {
	s.isRunning = false
	node, err := raft.NewRawNode(&raft.Config{
		ID: s.id, Storage: s.disk, ElectionTick: 10, HeartbeatTick: 1, TraceLogger: s,
		MaxSizePerMsg: maxMessageBytes, MaxCommittedSizePerReady: 1 << 20, MaxInflightMsgs: 256,
	})
	check(err)
	for member := range uint64(clusterSize) {
		node.ApplyConfChange(&raftpb.ConfChange{NodeId: new(member + 1)})
	}
	s.RawNode, s.isRunning = node, true
}

// write persists the node's pending changes and returns the messages to send.
func (s *server) write() (messages []*raftpb.Message) {
	for s.HasReady() {
		ready := s.Ready()
		if !raft.IsEmptyHardState(ready.HardState) {
			check(s.disk.SetHardState(ready.HardState))
		}
		check(s.disk.Append(ready.Entries))
		messages = append(messages, ready.Messages...)
		s.Advance(ready)
	}
	return messages
}

func (s *server) isLeader() bool { return s.BasicStatus().RaftState == raft.StateLeader }

// mayDeviate reports whether the message may lead to difference 3 or 4 in ../README.md. Validation would stop there, so
// the network loses these messages unless STRICT is set.
func (s *server) mayDeviate(m *raftpb.Message) bool {
	status := s.BasicStatus()
	isLateVoteRequest := m.GetType() == raftpb.MsgVote && status.Lead != raft.None && status.GetVote() == raft.None
	isFirstCommit := m.GetType() == raftpb.MsgHeartbeat && m.GetCommit() > 0 && status.GetCommit() == 0
	return m.GetTerm() == status.GetTerm() && (isLateVoteRequest || isFirstCommit)
}

func main() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	seed, _ := strconv.ParseUint(os.Getenv("SEED"), 10, 64)
	isStrict := os.Getenv("STRICT") != ""
	random := rand.New(rand.NewPCG(seed, 0))
	oneIn := func(n int) bool { return random.IntN(n) == 0 }

	var maxMessageBytes uint64
	if oneIn(4) {
		maxMessageBytes = 1 << 20
	}
	var servers []*server
	for k := range uint64(clusterSize) {
		servers = append(servers, &server{id: k + 1, disk: raft.NewMemoryStorage()})
		servers[k].start(maxMessageBytes)
	}
	var mail, delayed []*raftpb.Message
	var isolated uint64 // the server whose messages are delayed until the partition changes, or 0
	for range steps {
		s := servers[random.IntN(clusterSize)]
		switch {
		case oneIn(30):
			isolated = random.Uint64N(clusterSize + 1)
			mail, delayed = append(mail, delayed...), nil
		case oneIn(80):
			s.start(maxMessageBytes)
			s.TraceEvent(&raft.TracingEvent{Name: "Restart", NodeID: strconv.FormatUint(s.id, 10)})
		case oneIn(60) || len(mail) == 0 && !slices.ContainsFunc(servers, (*server).isLeader):
			check(s.Campaign())
		case s.isLeader() && oneIn(5):
			for range 1 + random.IntN(4) {
				check(s.Propose([]byte("0")))
			}
		case s.isLeader() && oneIn(10):
			s.ReportUnreachable((s.id+random.Uint64N(clusterSize-1))%clusterSize + 1) // resend a peer's unacknowledged entries
		case s.isLeader() && (len(mail) == 0 || oneIn(5)):
			s.Tick() // send a heartbeat
		case len(mail) > 0:
			k := 0
			if oneIn(8) { // a message overtakes others
				k = random.IntN(len(mail))
			}
			m := mail[k]
			mail, s = slices.Delete(mail, k, k+1), servers[m.GetTo()-1]
			switch {
			case oneIn(20) || !isStrict && s.mayDeviate(m): // the message is lost
				servers[m.GetFrom()-1].ReportUnreachable(m.GetTo())
			case oneIn(30) || m.GetFrom() == isolated || m.GetTo() == isolated:
				delayed = append(delayed, m)
			default:
				check(s.Step(m))
			}
		}
		mail = append(mail, s.write()...)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
