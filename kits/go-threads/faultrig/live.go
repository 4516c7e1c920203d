//go:build !faketime

// The node in real time: Maelstrom's protocol on standard input and output, and ordinary files.

package faultrig

import (
	"bufio"
	"encoding/json"
	"math/rand"
	"os"
	"strings"
	"sync"
	"time"
)

var (
	input       = bufio.NewScanner(os.Stdin)
	output      = *os.Stdout
	outputMutex sync.Mutex
	trace       *os.File
)

// Standard output carries the protocol, so whatever the program prints goes to standard error.
// Changing the file in place also redirects loggers that were made earlier.
func init() { *os.Stdout = *os.Stderr }

// Start waits until the node is told its name. Name its handlers then, and call Run.
func Start() *Node {
	rand.Seed(time.Now().UnixNano()) // or, before Go 1.20, all nodes draw the same numbers
	input.Buffer(nil, 64<<20)
	if file := os.Getenv("FAULTRIG_TRACE"); file != "" {
		var err error
		trace, err = os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
		must(err)
	}
	first, about := receive()
	node := newNode(first)
	node.send(first.Src, head{Type: "init_ok", InReplyTo: about.ID})
	return node
}

// Run serves as a node, and does not return.
func (node *Node) Run() {
	for {
		if given, about := receive(); about.InReplyTo != 0 {
			node.deliverReply(about)
		} else {
			go node.handleRequest(given, about)
		}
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
	if trace != nil {
		_, err := trace.Write(append(encode(line), '\n'))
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

func receive() (given message, about head) {
	if !input.Scan() {
		must(input.Err())
		os.Exit(0)
	}
	must(json.Unmarshal(input.Bytes(), &given))
	must(json.Unmarshal(given.Body, &about))
	return given, about
}

func emit(value any) {
	line := append(encode(value), '\n')
	outputMutex.Lock()
	defer outputMutex.Unlock()
	_, err := output.Write(line)
	must(err)
}

func flush(path string) {
	file, err := os.Open(path)
	must(err)
	must(file.Sync())
	must(file.Close())
}
