// Package store is a key-value store on Raft. Reads go through the log like everything else.
package store

import (
	"encoding/json"
	"fmt"
	"log"
	"math/rand"
	"sync"
	"time"

	"lab/faultrig"
	"lab/raft"
)

const longestLog = 30

type Body = faultrig.Body

type lastAdd struct {
	Number, Value float64
}

type state struct {
	Data   map[string]any
	Latest map[string]lastAdd // by client
}

type server struct {
	node *faultrig.Node
	rf   *raft.Raft
	state

	mu      sync.Mutex
	waiting map[string]chan Body // by the id of a command
}

func Serve(node *faultrig.Node, rf *raft.Raft, applyCh <-chan raft.ApplyMsg) {
	kv := &server{node: node, rf: rf, state: state{map[string]any{}, map[string]lastAdd{}},
		waiting: map[string]chan Body{}}
	for _, kind := range []string{"echo", "read", "write", "cas", "count"} {
		node.Serve(kind, kv.request)
	}
	faultrig.Handle(node, "Submit", func(request, answer *Body) { *answer = kv.submit(*request) })
	go kv.apply(applyCh)
}

func refusal(code int, text string) Body { return Body{"type": "error", "code": code, "text": text} }

func (kv *server) request(request Body) Body {
	leader := kv.rf.Leader()
	if leader == "" || leader == kv.node.ID {
		return kv.submit(request)
	}
	var answer Body
	if !kv.node.Call(leader, "Submit", &request, &answer) {
		return refusal(13, "the leader is silent")
	}
	return answer
}

func (kv *server) submit(request Body) Body {
	id, answer := fmt.Sprintf("%s/%x", kv.node.ID, rand.Uint64()), make(chan Body, 1)
	kv.mu.Lock()
	kv.waiting[id] = answer
	kv.mu.Unlock()
	defer func() {
		kv.mu.Lock()
		defer kv.mu.Unlock()
		delete(kv.waiting, id)
	}()
	if !kv.rf.Start(raft.Command{ID: id, Request: request}) {
		return refusal(11, "no leader is known")
	}
	select {
	case body := <-answer:
		return body
	case <-time.After(time.Second):
		return refusal(13, "not committed in time")
	}
}

func (kv *server) apply(applyCh <-chan raft.ApplyMsg) {
	for message := range applyCh {
		if message.Snapshot != nil {
			kv.state = state{}
			if err := json.Unmarshal(message.Snapshot, &kv.state); err != nil {
				log.Panic(err)
			}
			continue
		}
		command := message.Command
		kv.node.Log("applied", Body{"index": message.Index, "value": "command " + command.ID})
		if command.ID != "" {
			answer := kv.carryOut(command.Request)
			kv.mu.Lock()
			if waiting := kv.waiting[command.ID]; waiting != nil {
				waiting <- answer
			}
			kv.mu.Unlock()
		}
		if message.Index%longestLog == 0 {
			snapshot, err := json.Marshal(kv.state)
			if err != nil {
				log.Panic(err)
			}
			kv.rf.Snapshot(message.Index, snapshot)
		}
	}
}

func (kv *server) carryOut(request Body) Body {
	key := fmt.Sprint(request["key"])
	answer := Body{"type": fmt.Sprint(request["type"], "_ok")}
	switch request["type"] {
	case "echo":
		answer["echo"] = request["echo"]
	case "read":
		answer["value"] = kv.Data[key]
	case "write":
		kv.Data[key] = request["value"]
	case "cas":
		if kv.Data[key] != request["from"] {
			return refusal(22, "another value is there")
		}
		kv.Data[key] = request["to"]
	case "count":
		client, number := fmt.Sprint(request["client"]), request["number"].(float64)
		if number > kv.Latest[client].Number {
			before, _ := kv.Data[key].(float64)
			kv.Data[key], kv.Latest[client] = before+1, lastAdd{number, before + 1}
		}
		answer["value"] = kv.Latest[client].Value
	}
	return answer
}
