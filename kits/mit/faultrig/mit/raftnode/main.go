// Command raftnode runs a student's Raft below a small store of registers. Reads and writes go
// through the log. A node that is not the leader forwards a request, once.
package main

import (
	"flag"
	"time"

	"lab/faultrig"
	"lab/faultrig/mit/host"
	"lab/faultrig/mit/labrpc"
	"lab/raft"
)

// The course's network delays replies by up to 2.2 s.
const rpcTimeout = 2500 * time.Millisecond

var snapshotEvery = flag.Int("snapshot-every", 0, "call Snapshot after this many entries; 0 means never")

type peer interface {
	host.Stateful
	Start(command any) (index, term int, isLeader bool)
}

func main() {
	flag.Parse()
	host.Begin(rpcTimeout)
	store := start(raft.Make)
	lastCaller := "" // the best guess at the leader
	labrpc.Serve(0, store.raft, func(caller string) { lastCaller = caller })
	host.WatchRaft(store.raft)

	faultrig.Handle(host.Node, "forward", func(request, reply *faultrig.Body) {
		if *reply = store.serve(*request); *reply == nil {
			*reply = host.Error(host.Unavailable, "not the leader")
		}
	})
	for _, kind := range []string{"echo", "read", "write"} {
		host.Node.Serve(kind, func(request faultrig.Body) faultrig.Body {
			reply := store.serve(request)
			if reply == nil && lastCaller == "" {
				return host.Error(host.Unavailable, "no leader is known")
			}
			if reply == nil && !host.Node.Call(lastCaller, "forward", request, &reply) {
				return host.Error(host.Indefinite, "the leader did not reply")
			}
			return reply
		})
	}
	host.Node.Run()
}

// start is generic because the types in the signature of Make differ between the years.
func start[Persister, ApplyMsg any, Raft peer](
	makeRaft func([]*labrpc.ClientEnd, int, *Persister, chan ApplyMsg) Raft,
) *store {
	persister := host.OpenPersister[Persister](0)
	store := newStore(any(persister).(interface{ ReadSnapshot() []byte }).ReadSnapshot())
	applyCh := make(chan ApplyMsg)
	go func() {
		for message := range applyCh {
			store.apply(readApplyMsg(message))
		}
	}()
	store.raft = makeRaft(host.Ends(0, len(host.Node.IDs)), host.Me, persister, applyCh)
	close(store.started)
	return store
}
