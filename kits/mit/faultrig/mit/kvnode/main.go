// Command kvnode runs a student's key-value server and clerks of the years up to 2024.
package main

import (
	"lab/faultrig/mit/clerks"
	"lab/faultrig/mit/host"
	"lab/kvraft"
	"lab/raft"
)

func main() {
	maxRaftState := host.BeginService()
	replicas := len(host.Node.IDs)
	server := kvraft.StartKVServer(host.Ends(0, replicas), host.Me, host.OpenPersister[raft.Persister](0), maxRaftState)
	host.WatchRaft(host.ServeWithRaft(0, server))
	clerks.Serve(func() clerks.Store {
		return clerks.Retrying{Clerk: kvraft.MakeClerk(host.OwnFirst(host.Ends(0, replicas)))}
	})
	host.Node.Run()
}
