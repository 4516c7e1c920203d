// Package replica runs a state machine on Raft. All services of this tree use it.
package replica

import (
	"bytes"
	"encoding/json"
	"math/rand"
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
	"6.5840/raft"
)

// Machine is a pointer to a struct whose exported fields are its whole state.
type Machine[Op, Result any] interface{ Apply(Op) Result }

type Replica[Op, Result any] struct {
	sync.Mutex // guards the machine too
	Raft       *raft.Raft
	Machine    Machine[Op, Result]
	waiting    map[int64]chan Result
}

// An entry is JSON text, so that its types need not be registered.
type entry[Op any] struct {
	ID int64
	Op Op
}

// Start calls `reset` to empty the machine before it restores a snapshot.
func Start[Op, Result any](peers []*labrpc.ClientEnd, me int, disk *raft.Persister, maxRaftState int,
	machine Machine[Op, Result], reset func()) *Replica[Op, Result] {
	restore := func(snapshot []byte) {
		if reset(); len(snapshot) > 0 {
			must(labgob.NewDecoder(bytes.NewReader(snapshot)).Decode(machine))
		}
	}
	restore(disk.ReadSnapshot())
	applyCh := make(chan raft.ApplyMsg)
	r := &Replica[Op, Result]{Raft: raft.Make(peers, me, disk, applyCh), Machine: machine, waiting: map[int64]chan Result{}}
	go func() {
		for message := range applyCh {
			r.Lock()
			if message.SnapshotValid {
				restore(message.Snapshot)
			} else if r.apply(message.Command.(string)); maxRaftState >= 0 && disk.RaftStateSize() >= maxRaftState {
				var snapshot bytes.Buffer
				must(labgob.NewEncoder(&snapshot).Encode(machine))
				r.Raft.Snapshot(message.CommandIndex, snapshot.Bytes())
			}
			r.Unlock()
		}
	}()
	return r
}

func (r *Replica[Op, Result]) apply(command string) {
	var decoded entry[Op]
	must(json.Unmarshal([]byte(command), &decoded))
	result := r.Machine.Apply(decoded.Op)
	select {
	case r.waiting[decoded.ID] <- result:
	default:
	}
}

// Submit returns false if this is not the leader, or if the outcome is unknown.
func (r *Replica[Op, Result]) Submit(op Op) (result Result, isApplied bool) {
	id, done := rand.Int63(), make(chan Result, 1)
	command, err := json.Marshal(entry[Op]{id, op})
	must(err)
	r.Lock()
	r.waiting[id] = done
	r.Unlock()
	if _, _, isLeader := r.Raft.Start(string(command)); isLeader {
		select {
		case result = <-done:
			isApplied = true
		case <-time.After(500 * time.Millisecond):
		}
	}
	r.Lock()
	delete(r.waiting, id)
	r.Unlock()
	return result, isApplied
}

// Reply is what the RPC handlers of all services return.
type Reply[Result any] struct {
	IsApplied bool
	Result    Result
}

// CallLeader tries each server once, starting with the last one that answered.
func CallLeader[Result any](servers []*labrpc.ClientEnd, leader *int, method string, args any) (result Result, isApplied bool) {
	for range servers {
		var reply Reply[Result]
		if servers[*leader].Call(method, args, &reply) && reply.IsApplied {
			return reply.Result, true
		}
		*leader = (*leader + 1) % len(servers)
	}
	time.Sleep(50 * time.Millisecond)
	return result, false
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
