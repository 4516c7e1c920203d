package host

import (
	"time"

	"lab/faultrig"
	"lab/faultrig/mit/labrpc"
)

// The sharded service has the groups 1 to Groups. Every node but the last runs one replica of each.
// The last node changes the configuration, and must not be restarted.
const Groups = 3

// Replicas is the size of a group.
func Replicas() int { return len(Node.IDs) - 1 }

func IsAdministrator() bool { return Me == Replicas() }

// Change is a group that joins or leaves.
type Change struct {
	Group int
	Joins bool
}

// The first change sets the service up. No group returns, since the tests of 2025 never ask for that.
var changes = []Change{{1, true}, {2, true}, {3, true}, {1, false}, {2, false}}

// Reconfigure makes the changes one after the other, in the background, and then calls `done`.
func Reconfigure(apply func(Change), done func()) {
	if Life > 0 {
		panic("the lab has restarted the node that changes the configuration")
	}
	isSetUp := make(chan struct{})
	faultrig.Handle(Node, "await_setup", func(_, _ *struct{}) { <-isSetUp })
	go func() {
		for i, change := range changes {
			apply(change)
			if i == 0 {
				close(isSetUp)
			}
			Node.Log("reconfigured", faultrig.Body{"group": change.Group, "joined": change.Joins})
			time.Sleep(700 * time.Millisecond)
		}
		done()
	}()
}

// EndInLastGroup is labrpc.EndByName, except that the groups that leave cannot be reached.
func EndInLastGroup(name string) *labrpc.ClientEnd {
	for _, change := range changes {
		for _, server := range Names(change.Group, Replicas()) {
			if server == name && !change.Joins {
				return labrpc.Unreachable()
			}
		}
	}
	return labrpc.EndByName(name)
}

var hasSeenSetup bool

// AwaitSetup returns when there is a first configuration, which clerks may take for granted.
func AwaitSetup() {
	for !hasSeenSetup {
		hasSeenSetup = Node.Call(Node.IDs[Replicas()], "await_setup", struct{}{}, &struct{}{})
	}
}

// StartGroups starts this node's replicas in the background, because one may call the controller
// before it returns. Until then, calls to it fail.
func StartGroups(start func(group int)) {
	for group := 1; group <= Groups; group++ {
		go start(group)
	}
}
