// Package clerks serves faultrig's workloads `register` and `append` through a student's clerks.
// They run on the node that a client asks, so a partition cuts them off together with that node.
package clerks

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"lab/faultrig"
	"lab/faultrig/mit/host"
	"lab/faultrig/mit/labrpc"
)

// Clerk is the interface of the years up to 2024, where a clerk retries until it has succeeded.
type Clerk interface {
	Get(key string) string
	Put(key, value string)
	Append(key, value string)
}

// Store is a clerk of any year. A failure is the error for the client, or nil.
type Store interface {
	Read(key string) (value string, failure faultrig.Body)
	Write(key, value string, appends bool) (failure faultrig.Body)
	checkContract()
}

// Retrying adapts a Clerk.
type Retrying struct{ Clerk }

func (clerk Retrying) Read(key string) (string, faultrig.Body) { return clerk.Get(key), nil }

func (clerk Retrying) Write(key, value string, appends bool) faultrig.Body {
	if appends {
		clerk.Append(key, value)
	} else {
		clerk.Put(key, value)
	}
	return nil
}

// A clerk handles one request at a time, and goes on retrying after its client has given up.
const clerksPerNode = 4

var isFilled = make(chan struct{}) // closed when this node's clerks have been made

// Serve registers the handlers. It calls makeStore when the first request arrives.
func Serve(makeStore func() Store) {
	idle, isStarted := make(chan Store, clerksPerNode), false
	serve := func(kind string, handler func(Store, faultrig.Body) faultrig.Body) {
		host.Node.Serve(kind, func(request faultrig.Body) faultrig.Body {
			if !isStarted {
				isStarted, labrpc.LastServed = true, time.Now()
				fill(idle, makeStore)
				close(isFilled)
				if *host.ChecksContract && host.Me == 0 {
					go makeStore().checkContract()
				}
			}
			select {
			case store := <-idle:
				defer func() {
					labrpc.LastServed = time.Now()
					idle <- store
				}()
				return handler(store, request)
			default:
				return host.Error(host.Unavailable, "all clerks of this node are busy")
			}
		})
	}
	serve("read", read)
	serve("write", write)
	serve("txn", transaction)
}

// The course's tests run in one process, where a global counter gives clerks unique ids. To keep
// such ids unique here, each life of each node discards the clerks whose ids belong to others. It
// leaves one more id, for the contract on the first node and for ProbeShards on the last.
func fill(idle chan<- Store, makeStore func() Store) {
	for i := 0; i < (host.Life*len(host.Node.IDs)+host.Me)*(clerksPerNode+1); i++ {
		makeStore()
	}
	for i := 0; i < clerksPerNode; i++ {
		idle <- makeStore()
	}
}

// The first character decides the shard in the years up to 2024.
func keyName(key any) string {
	number, _ := key.(float64)
	return fmt.Sprintf("%d-%d", int(number)%10, int(number))
}

func text(value any) string {
	encoded, _ := json.Marshal(value)
	return string(encoded)
}

// parse returns -1, which no client writes, for text that is not a number.
func parse(text string) int {
	number, err := strconv.Atoi(text)
	if err != nil {
		return -1
	}
	return number
}

func read(store Store, request faultrig.Body) faultrig.Body {
	value, failure := store.Read(keyName(request["key"]))
	if failure != nil {
		return failure
	}
	if value == "" {
		return faultrig.Body{"type": "read_ok", "value": nil}
	}
	return faultrig.Body{"type": "read_ok", "value": parse(value)}
}

func write(store Store, request faultrig.Body) faultrig.Body {
	if failure := store.Write(keyName(request["key"]), text(request["value"]), false); failure != nil {
		return failure
	}
	return faultrig.Body{"type": "write_ok"}
}

// A list is stored as its elements, each followed by a space. A transaction is one append, or any
// number of reads, as the final reads are.
func transaction(store Store, request faultrig.Body) faultrig.Body {
	steps := request["txn"].([]any)
	if first := steps[0].([]any); len(steps) == 1 && first[0] == "append" {
		if failure := store.Write(keyName(first[1]), text(first[2])+" ", true); failure != nil {
			return failure
		}
		return faultrig.Body{"type": "txn_ok", "txn": steps}
	}
	// Lists only grow. So if two rounds of reads agree, all lists had those values at one moment.
	for previous := ""; ; previous = text(steps) {
		if failure := readLists(store, steps); failure != nil {
			return failure
		}
		if len(steps) == 1 || text(steps) == previous {
			return faultrig.Body{"type": "txn_ok", "txn": steps}
		}
	}
}

func readLists(store Store, steps []any) (failure faultrig.Body) {
	for _, item := range steps {
		step := item.([]any)
		if step[0] != "r" {
			return host.Error(host.Aborted, "the store has no transactions: set workload.max_length = 1")
		}
		value, failure := store.Read(keyName(step[1]))
		if failure != nil {
			return failure
		}
		elements := []int{}
		for _, word := range strings.Fields(value) {
			elements = append(elements, parse(word))
		}
		step[2] = elements
	}
	return nil
}
