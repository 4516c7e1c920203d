// Command kvnode2025 runs a student's key-value server and clerks with versioned puts.
package main

import (
	"lab/faultrig/mit/clerks"
	"lab/faultrig/mit/host"
	"lab/faultrig/mit/tester"
	kvraft "lab/kvraft1"
	"lab/kvsrv1/rpc"
)

func main() {
	maxRaftState := host.BeginService()
	tester.MaxRaftState = maxRaftState
	replicas := len(host.Node.IDs)
	persister := host.OpenPersister[tester.Persister](0)
	host.WatchRaft(host.ServeAll(0, kvraft.StartKVServer(host.Ends(0, replicas), 0, host.Me, persister, maxRaftState)))
	clerks.Serve(func() clerks.Store {
		// In their order, as in the course's tests, so a server may name the leader by its index.
		clerk := kvraft.MakeClerk(&tester.Clnt{}, host.Names(0, replicas))
		return clerks.Versioned[rpc.Tversion, rpc.Err]{Clerk: clerk}
	})
	host.Node.Run()
}
