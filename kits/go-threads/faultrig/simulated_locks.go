//go:build faketime

// Without preemption, two critical sections of one goroutine would never be separated. So before
// the program takes a lock, its goroutine sometimes yields or stalls, as it may on a busy machine.

package faultrig

import (
	"runtime"
	"sync"
	"time"
)

// A step with more locks than this has a loop that polls without sleeping. Time must pass for it.
const maxLocksInStep = 1000

var locksInStep int

func perturbLocks() {
	stalls := rng.Intn(2) == 0 // in half of all lives
	sync.FaultrigBeforeLock = func() {
		locksInStep++
		draw := rng.Intn(100)
		stall := locksInStep > maxLocksInStep || stalls && draw == 0
		if !stall && draw >= 10 {
			return
		}
		// The driver needs the locks of the kit and of Go's library, and must never wait for one.
		if _, caller, _, _ := runtime.Caller(2); !isProgramFile(caller) {
			return
		}
		if stall {
			time.Sleep(100 * time.Microsecond << rng.Intn(8)) // up to 13 ms
		} else {
			runtime.Gosched()
		}
	}
}
