// Package host has what the nodes of all MIT labs share: peers, persisters, and a watch on Raft.
package host

import (
	"flag"
	"fmt"
	"math/rand"
	"reflect"
	"strconv"
	"time"
	"unsafe"

	"lab/faultrig"
	"lab/faultrig/mit/labrpc"
)

var (
	Node = faultrig.Start()
	// Me is this node's index among all nodes.
	Me int
	// Life counts this node's starts, from 0.
	Life int
	// IsSingleServer is set by BeginSingleServer.
	IsSingleServer bool
)

// Begin must be called first. An RPC fails if its reply takes longer than the timeout.
func Begin(rpcTimeout time.Duration) {
	for i, name := range Node.IDs {
		if name == Node.ID {
			Me = i
		}
	}
	Node.Patience = rpcTimeout
	// In the course's tests all servers share one generator, so they draw different numbers even
	// after rand.Seed with the same value.
	rand.FaultrigSalt = rand.Int63()
	Life, _ = strconv.Atoi(string(Node.Load("starts")))
	Node.Save("starts", []byte(strconv.Itoa(Life+1)))
}

// Ends returns an end for each of a group's replicas.
func Ends(group, replicas int) []*labrpc.ClientEnd {
	ends := make([]*labrpc.ClientEnd, replicas)
	for i := range ends {
		ends[i] = labrpc.NewEnd(group, i)
	}
	return ends
}

// Names returns the names of a group's replicas.
func Names(group, replicas int) []string {
	names := make([]string, replicas)
	for i := range names {
		names[i] = labrpc.ServerName(group, i)
	}
	return names
}

// OpenPersister returns the persister of this node's replica of a group.
func OpenPersister[P any](group int) *P {
	persister := new(P)
	any(persister).(interface{ Open(string) }).Open(fmt.Sprintf("group%d", group))
	return persister
}

// ServeWithRaft registers a server of the years up to 2024, and the Raft in its private field `rf`.
func ServeWithRaft(group int, server any) Stateful {
	field := reflect.ValueOf(server).Elem().FieldByName("rf")
	if !field.IsValid() {
		panic(fmt.Sprintf("%T has no field rf, which the course's tests need too", server))
	}
	raft := reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem().Interface()
	return ServeAll(group, []any{server, raft})
}

// ServeAll registers the services and returns the Raft among them, or nil.
func ServeAll[S any](group int, services []S) (raft Stateful) {
	for _, service := range services {
		labrpc.Serve(group, service, nil)
		if stateful, ok := any(service).(Stateful); ok {
			raft = stateful
		}
	}
	return raft
}

type Stateful interface {
	GetState() (term int, isLeader bool)
}

// WatchRaft calls GetState after every step of the node. It logs `became_leader`, and ends the node
// if a call never returns.
func WatchRaft(raft Stateful) {
	calls, isInCall := 0, false
	go func() {
		lastLed := -1
		for {
			Node.AwaitIdle()
			calls++
			isInCall = true
			term, isLeader := raft.GetState()
			isInCall = false
			if isLeader && term != lastLed {
				lastLed = term
				Node.Log("became_leader", faultrig.Body{"term": term})
			}
		}
	}()
	// It counts its own wake-ups, so that the time of a pause does not count. A lock that is held
	// during an RPC or a slow write will be free again, and is not a deadlock.
	go func() {
		const interval, limit = 500 * time.Millisecond, 6
		for blocked, seen := 0, 0; blocked < limit; seen = calls {
			time.Sleep(interval)
			if blocked++; !isInCall || calls != seen || labrpc.IsCallingRaft() || Node.IsSaving() {
				blocked = 0
			}
		}
		Node.Abort("deadlock: GetState has not returned for 3 s")
	}()
}

// Error is a reply to a client, with one of Maelstrom's error codes.
func Error(code int, text string) faultrig.Body {
	return faultrig.Body{"type": "error", "code": code, "text": text}
}

const (
	Unavailable = 11 // the operation did not happen
	Indefinite  = 13 // it may have happened
	Aborted     = 14 // it did not happen
)

// BeginService is Begin for the services on top of Raft. It returns their `maxraftstate`. RPCs
// time out sooner than in the Raft lab, because a clerk tries one server after the other.
func BeginService() (maxRaftState int) {
	flag.IntVar(&maxRaftState, "maxraftstate", -1, "take a snapshot when Raft's state reaches this many bytes")
	flag.Parse()
	Begin(time.Second)
	return maxRaftState
}

// BeginSingleServer is Begin for the lab without Raft, where a clerk has no other server to try.
func BeginSingleServer() {
	flag.Parse()
	IsSingleServer = true
	Begin(100 * time.Millisecond)
}

// OwnFirst rotates a list of servers, since a clerk of the years up to 2024 may not rely on their order.
func OwnFirst[T any](servers []T) []T {
	first := Me % len(servers)
	return append(append([]T{}, servers[first:]...), servers[:first]...)
}
