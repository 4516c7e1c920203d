// Package faultrig is the network, the disk and the trace of a node with goroutines, locks and
// sleeps of its own: see main.go. `go build` makes a node that runs in real time (live.go), and
// `go run ./faultrig/simulate` one that can also be simulated (simulated.go).
//
// All methods may be called from any goroutine, and every request is handled in a new one.
package faultrig

import (
	"encoding/json"
	"log"
	"sync"
	"time"
)

// Body is what a client asks or is told, and the fields of an event. Numbers in it are float64.
type Body = map[string]any

type message struct {
	Src  string
	Body json.RawMessage
}

type head struct {
	Type      string          `json:"type"`
	ID        int64           `json:"msg_id,omitempty"`
	InReplyTo int64           `json:"in_reply_to,omitempty"`
	Value     json.RawMessage `json:"rpc,omitempty"` // the arguments of a call, or its reply
}

type Node struct {
	ID       string
	IDs      []string      // all nodes, this one included
	Patience time.Duration // of a Call; set it before the first one

	mutex    sync.Mutex // guards what follows
	handlers map[string]func(message, head) any
	calls    map[int64]chan json.RawMessage
	lastCall int64
}

// newNode takes the node's name from the `init` message.
func newNode(first message) *Node {
	var names struct {
		ID  string   `json:"node_id"`
		IDs []string `json:"node_ids"`
	}
	must(json.Unmarshal(first.Body, &names))
	return &Node{ID: names.ID, IDs: names.IDs, Patience: time.Second,
		handlers: map[string]func(message, head) any{}, calls: map[int64]chan json.RawMessage{},
		lastCall: time.Now().UnixMicro()} // so that replies to an earlier process match no call
}

// Serve names the handler of what clients ask with this type. It returns the answer, or nil for none.
func (node *Node) Serve(kind string, handler func(request Body) Body) {
	node.on(kind, func(given message, about head) any {
		var request Body
		must(json.Unmarshal(given.Body, &request))
		answer := handler(request)
		if answer == nil {
			return nil
		}
		whole := Body{"in_reply_to": about.ID} // a copy: the handler may keep its answer
		for name, value := range answer {
			whole[name] = value
		}
		return whole
	})
}

// Handle names the function that other nodes Call. Only fields with a capital letter travel.
func Handle[Args, Reply any](node *Node, method string, handler func(args *Args, reply *Reply)) {
	HandleFrom(node, method, func(_ string, args *Args, reply *Reply) { handler(args, reply) })
}

// HandleFrom is Handle for a function that needs the name of the calling node.
func HandleFrom[Args, Reply any](node *Node, method string, handler func(caller string, args *Args, reply *Reply)) {
	node.on(method, func(given message, about head) any {
		var args Args
		var reply Reply
		must(json.Unmarshal(about.Value, &args))
		handler(given.Src, &args, &reply)
		return head{Type: method + "Reply", InReplyTo: about.ID, Value: encode(&reply)}
	})
}

// Call waits for the reply. After false nobody knows whether the call was carried out.
func (node *Node) Call(peer, method string, args, reply any) bool {
	answer := make(chan json.RawMessage, 1)
	node.mutex.Lock()
	node.lastCall++
	id := node.lastCall
	node.calls[id] = answer
	node.mutex.Unlock()
	node.send(peer, head{Type: method, ID: id, Value: encode(args)})
	late := time.NewTimer(node.Patience)
	defer late.Stop()
	select {
	case value := <-answer:
		return json.Unmarshal(value, reply) == nil
	case <-late.C:
		node.takeCall(id)
		return false
	}
}

// deliverReply wakes the caller, unless its call has timed out.
func (node *Node) deliverReply(about head) {
	if answer := node.takeCall(about.InReplyTo); answer != nil {
		answer <- about.Value
	}
}

func (node *Node) handleRequest(given message, about head) {
	node.mutex.Lock()
	handler := node.handlers[about.Type]
	node.mutex.Unlock()
	if handler == nil {
		node.send(given.Src, Body{"type": "error", "code": 10, "in_reply_to": about.ID})
	} else if answer := handler(given, about); answer != nil {
		node.send(given.Src, answer)
	}
}

func (node *Node) on(kind string, handler func(message, head) any) {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	node.handlers[kind] = handler
}

func (node *Node) takeCall(id int64) chan json.RawMessage {
	node.mutex.Lock()
	defer node.mutex.Unlock()
	answer := node.calls[id]
	delete(node.calls, id)
	return answer
}

func (node *Node) send(dest string, body any) {
	emit(struct {
		Src  string `json:"src"`
		Dest string `json:"dest"`
		Body any    `json:"body"`
	}{node.ID, dest, body})
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	must(err)
	return text
}

func must(err error) {
	if err != nil {
		log.Panic(err)
	}
}
