// Unique IDs: the first node keeps a counter, and the others call it.
package main

import (
	"strconv"
	"sync"

	"lab/faultrig"
)

type NextArgs struct{}

type NextReply struct {
	ID int
}

func main() {
	node := faultrig.Start()
	var mutex sync.Mutex
	last, _ := strconv.Atoi(string(node.Load("last")))

	faultrig.Handle(node, "Next", func(_ *NextArgs, reply *NextReply) {
		mutex.Lock()
		defer mutex.Unlock()
		last++
		node.Save("last", []byte(strconv.Itoa(last))) // persist before responding
		reply.ID = last
	})

	node.Serve("generate", func(faultrig.Body) faultrig.Body {
		var reply NextReply
		if !node.Call(node.IDs[0], "Next", &NextArgs{}, &reply) {
			return faultrig.Body{"type": "error", "code": 13, "text": "the first node is silent"}
		}
		return faultrig.Body{"type": "generate_ok", "id": reply.ID}
	})

	node.Run()
}
