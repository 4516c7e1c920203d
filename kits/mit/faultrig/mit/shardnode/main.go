// Command shardnode runs a student's sharded service of the years up to 2024. The replicated
// controller is group 0.
package main

import (
	"lab/faultrig/mit/clerks"
	"lab/faultrig/mit/host"
	"lab/faultrig/mit/labrpc"
	"lab/raft"
	shardctrler "lab/shardctrler"
	"lab/shardkv"
)

// controllers returns the ends for a clerk. The servers' own queries are not delayed.
func controllers() (ends []*labrpc.ClientEnd) {
	for _, name := range host.Names(0, host.Replicas()) {
		ends = append(ends, labrpc.ClerkEnd(name))
	}
	return ends
}

func main() {
	maxRaftState := host.BeginService()
	if host.IsAdministrator() {
		administer()
	} else {
		host.ServeWithRaft(0, shardctrler.StartServer(host.Ends(0, host.Replicas()), host.Me, host.OpenPersister[raft.Persister](0)))
		host.StartGroups(func(group int) {
			host.ServeWithRaft(group, shardkv.StartServer(host.Ends(group, host.Replicas()), host.Me,
				host.OpenPersister[raft.Persister](group), maxRaftState, group, host.Ends(0, host.Replicas()), labrpc.EndByName))
		})
	}
	clerks.Serve(func() clerks.Store {
		host.AwaitSetup()
		return clerks.Retrying{Clerk: shardkv.MakeClerk(controllers(), labrpc.ClerkEnd)}
	})
	host.Node.Run()
}

func administer() {
	clerk := shardctrler.MakeClerk(controllers())
	contract := controllerContract{clerk: clerk, isChecked: *host.ChecksContract}
	host.Reconfigure(func(change host.Change) {
		defer contract.checkAfter(change)
		if change.Joins {
			clerk.Join(map[int][]string{change.Group: host.Names(change.Group, host.Replicas())})
		} else {
			clerk.Leave([]int{change.Group})
		}
	}, func() {
		clerks.ProbeShards(func() clerks.Store {
			return clerks.Retrying{Clerk: shardkv.MakeClerk(controllers(), host.EndInLastGroup)}
		})
	})
}
