// Package faultrig is the network, the disk and the trace of a node with goroutines, locks and
// sleeps of its own: see main.go. Such a node runs live, or in a machine that repeats.
//
// All methods may be called from any goroutine, and every request is handled in a new one.
package faultrig

import (
	"bufio"
	"encoding/json"
	"log"
	"math/rand"
	"os"
	"strings"
	"sync"
	"time"
)

// Body is what a client asks or is told, and the fields of an event. Numbers in it are float64.
type Body = map[string]any

type message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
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

	input    *bufio.Scanner
	trace    *os.File
	mutex    sync.Mutex // of standard output, and of what follows
	handlers map[string]func(message, head) any
	calls    map[int64]chan json.RawMessage
	lastCall int64
}

// Start waits until the node is told its name. Name its handlers then, and call Run.
func Start() *Node {
	now := time.Now()
	rand.Seed(now.UnixNano()) // or, before Go 1.20, all nodes draw the same numbers
	node := &Node{Patience: time.Second, input: bufio.NewScanner(os.Stdin),
		handlers: map[string]func(message, head) any{}, calls: map[int64]chan json.RawMessage{},
		lastCall: now.UnixMicro()} // replies to an earlier life find nobody
	node.input.Buffer(nil, 64<<20)
	if file := os.Getenv("FAULTRIG_TRACE"); file != "" {
		var err error
		node.trace, err = os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
		must(err)
	}
	first, about := node.receive()
	var told struct {
		ID  string   `json:"node_id"`
		IDs []string `json:"node_ids"`
	}
	must(json.Unmarshal(first.Body, &told))
	node.ID, node.IDs = told.ID, told.IDs
	node.send(first.Src, head{Type: "init_ok", InReplyTo: about.ID})
	return node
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
	node.on(method, func(_ message, about head) any {
		var args Args
		var reply Reply
		must(json.Unmarshal(about.Value, &args))
		handler(&args, &reply)
		return head{Type: "reply", InReplyTo: about.ID, Value: encode(&reply)}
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

// Address is the IP address of a node, for nodes that talk over sockets of their own, by gRPC say.
// They may listen on any port but 7000.
func (node *Node) Address(peer string) string {
	for _, pair := range strings.Split(os.Getenv("FAULTRIG_ADDRESSES"), ",") {
		if name, address, _ := strings.Cut(pair, "="); name == peer {
			return address
		}
	}
	return ""
}

// Log adds a line to the node's trace.
func (node *Node) Log(event string, fields Body) {
	line := Body{"event": event}
	for name, value := range fields {
		line[name] = value
	}
	if node.trace != nil {
		_, err := node.trace.Write(append(encode(line), '\n'))
		must(err)
	}
}

// Save returns when the file is safe. After a crash it has the old or the new content. Only one
// goroutine at a time may save the same file.
func (node *Node) Save(file string, content []byte) {
	must(os.WriteFile(file+".new", content, 0o644))
	flush(file + ".new")
	must(os.Rename(file+".new", file))
	flush(".")
}

// Load returns what was saved last, in this life or an earlier one; nil when there is nothing.
func (node *Node) Load(file string) []byte {
	content, err := os.ReadFile(file)
	if !os.IsNotExist(err) {
		must(err)
	}
	return content
}

// Run serves as a node, and does not return.
func (node *Node) Run() {
	for {
		given, about := node.receive()
		if about.InReplyTo != 0 {
			if answer := node.takeCall(about.InReplyTo); answer != nil {
				answer <- about.Value
			}
			continue
		}
		node.mutex.Lock()
		handler := node.handlers[about.Type]
		node.mutex.Unlock()
		go func() {
			if handler == nil {
				node.send(given.Src, Body{"type": "error", "code": 10, "in_reply_to": about.ID})
			} else if answer := handler(given, about); answer != nil {
				node.send(given.Src, answer)
			}
		}()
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

func (node *Node) receive() (given message, about head) {
	if !node.input.Scan() {
		must(node.input.Err())
		os.Exit(0)
	}
	must(json.Unmarshal(node.input.Bytes(), &given))
	must(json.Unmarshal(given.Body, &about))
	return given, about
}

func (node *Node) send(dest string, body any) {
	line := append(encode(message{node.ID, dest, encode(body)}), '\n')
	node.mutex.Lock()
	defer node.mutex.Unlock()
	_, err := os.Stdout.Write(line)
	must(err)
}

func flush(path string) {
	file, err := os.Open(path)
	must(err)
	must(file.Sync())
	must(file.Close())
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
