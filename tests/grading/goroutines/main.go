// Ids from a counter that is read in one critical section and written in the next, which is a race.
// Each request also logs everything that usually differs between two runs of a Go program.
package main

import (
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"math/rand"
	"sync"
	"time"

	"lab/faultrig"
)

var requests int // a restart must reset it

func sample() []any {
	var order []any
	left, right, done := make(chan int, 8), make(chan int, 8), make(chan int)
	for key := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
		left <- key
		right <- -key
		go func(key int) { done <- key }(key)
		select {
		case value := <-left:
			order = append(order, value)
		case value := <-right:
			order = append(order, value)
		}
	}
	brief, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	<-brief.Done()
	secret := make([]byte, 4)
	cryptorand.Read(secret)
	return append(order, <-done, <-done, <-done, <-done, rand.Int31(), secret, time.Now().Nanosecond())
}

func main() {
	node := faultrig.Start()
	if requests > 0 {
		panic("a global variable has survived")
	}
	var mutex sync.Mutex
	last := 0
	node.Serve("generate", func(faultrig.Body) faultrig.Body {
		requests++
		fmt.Println("printing does no harm")
		node.Log("sample", faultrig.Body{"values": sample()})
		mutex.Lock()
		id := last + 1
		mutex.Unlock() // the race
		mutex.Lock()   // the race
		last = id
		mutex.Unlock()
		return faultrig.Body{"type": "generate_ok", "id": fmt.Sprint(node.ID, " ", id)}
	})
	node.Run()
}
