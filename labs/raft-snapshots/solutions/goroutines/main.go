// Raft as courses write it: a module with packages, goroutines, a mutex, channels and sleeps.
package main

import (
	"lab/faultrig"
	"lab/raft"
	"lab/store"
)

func main() {
	node := faultrig.Start()
	applyCh := make(chan raft.ApplyMsg)
	store.Serve(node, raft.Make(node, applyCh), applyCh)
	node.Run()
}
