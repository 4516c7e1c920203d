//go:build faketime

// The node in virtual time. It speaks the stepped protocol (docs/nodes-in-any-language.md) and
// needs the runtime that ./simulate builds: one goroutine runs at a time, until it blocks.
//
// In each step the driver sets the clock, hands over one input, yields until every other goroutine
// is blocked, and asks the simulator to wake it when the runtime's next timer is due. Since nothing
// is preempted, the variables of this file need no lock.

package faultrig

import (
	"bufio"
	"bytes"
	cryptorand "crypto/rand"
	"encoding/base64"
	"encoding/json"
	"math/rand"
	"os"
	"runtime"
	"runtime/debug"
	"time"
)

// step is one line of input.
type step struct {
	message
	Timer, Written  *int64
	Step, Now, Wall int64
}

// life is what `init` tells a node that has been started or restarted.
type life struct {
	Stepped struct {
		Seed uint64
		Disk map[string]string // base64, since the protocol carries text
	}
}

var (
	self      *Node
	running   = make(chan struct{}) // closed by Run
	idle      = make(chan struct{})
	seed      uint64
	rng       *rand.Rand // the kit's own, so that the program's draws do not move it
	startedAt int64      // the simulator's clock at `init`
	disk      map[string]string
	writes    = map[int64]chan struct{}{}
	lastWrite int64
	effects   bytes.Buffer
	encoder   = json.NewEncoder(&effects)
)

func init() {
	debug.SetGCPercent(-1) // see collectGarbage
	runtime.MemProfileRate = 0
	input := bufio.NewReaderSize(os.Stdin, 1<<16)
	line := inheritedInit()
	if line == nil {
		restart(readLine(input))
	}
	first, about := parse(line)
	var current life
	must(json.Unmarshal(first.Body, &current))
	seed, disk, startedAt = current.Stepped.Seed, current.Stepped.Disk, first.Now
	rng = rand.New(rand.NewSource(int64(seed)))
	cryptorand.Reader = rand.New(rand.NewSource(rng.Int63()))
	rand.Seed(rng.Int63())
	beginStep(first)
	self = newNode(first.message)
	self.send(first.Src, Body{"type": "init_ok", "in_reply_to": about.ID, "stepped": true})
	watchProgram()
	perturbLocks()
	go drive(input, first) // runs when main first blocks
}

// Start returns the node. Name its handlers then, and call Run.
func Start() *Node { return self }

// Run serves as a node, and does not return.
func (node *Node) Run() {
	close(running)
	select {}
}

// Log adds a line to the node's trace.
func (node *Node) Log(event string, fields Body) {
	if fields == nil {
		fields = Body{}
	}
	emit(Body{"event": event, "fields": fields})
}

// Save returns when the file is safe. After a crash it has the old or the new content.
func (node *Node) Save(file string, content []byte) {
	text, written := base64.StdEncoding.EncodeToString(content), make(chan struct{})
	lastWrite++
	writes[lastWrite] = written
	emit(Body{"replace": file, "text": text, "id": lastWrite})
	<-written
	disk[file] = text
}

// Load returns what was saved last, in this life or an earlier one; nil when there is nothing.
func (node *Node) Load(file string) []byte {
	text, exists := disk[file]
	if !exists {
		return nil
	}
	content, err := base64.StdEncoding.DecodeString(text)
	must(err)
	return content
}

// IsSaving reports whether a Save waits for the disk. Only a simulated node has it.
func (node *Node) IsSaving() bool { return len(writes) > 0 }

// AwaitIdle returns the next time that the node has handled an input and all goroutines are
// blocked. It lets one goroutine observe every state without a timer. Only a simulated node has it.
func (node *Node) AwaitIdle() { <-idle }

func emit(value any) { must(encoder.Encode(value)) }

func drive(input *bufio.Reader, current step) {
	var timerDue int64 // of the simulator's timer 0; zero if it is not set
	for {
		if due := settle(); due != 0 && due != timerDue {
			timerDue = due
			// Real timers are late too. It also lets timers that are close together share a step.
			late := 1000 + rng.Int63n(500_000)
			emit(struct {
				Timer int   `json:"timer"`
				After int64 `json:"after"`
			}{0, atMost(due-(current.Now-startedAt), int64(24*time.Hour)) + late})
		}
		emit(struct {
			Done int64 `json:"done"`
		}{current.Step})
		writeProtocol(effects.Bytes())
		line := readLine(input)
		collectGarbage(effects.Len() + len(line))
		effects.Reset()

		var about head
		if current, about = parse(line); about.Type == "init" && current.Src == "faultrig" {
			restart(line)
		}
		beginStep(current)
		switch {
		case current.Timer != nil:
			timerDue = 0
		case current.Written != nil:
			close(writes[*current.Written])
			delete(writes, *current.Written)
		case about.InReplyTo != 0:
			self.deliverReply(about)
		case about.Value != nil && isDuplicate(call{current.Src, about.ID}):
		default:
			go func(request message) {
				<-running
				self.handleRequest(request, about)
			}(current.message)
		}
	}
}

type call struct {
	caller string
	id     int64
}

var received = map[call]bool{}

// isDuplicate records a call, and reports whether it has arrived before. Outside the simulator
// calls travel over TCP, so programs rely on a handler running at most once for each Call.
func isDuplicate(arrived call) bool {
	seen := received[arrived]
	received[arrived] = true
	return seen
}

func beginStep(current step) {
	locksInStep = 0
	runtime.FaultrigBeginStep(current.Now-startedAt, current.Wall+clockOffset(seed), seed+uint64(current.Now))
}

// clockOffset keeps nodes that seed a generator with the time of day from drawing the same numbers.
func clockOffset(seed uint64) int64 { return int64(seed % uint64(time.Millisecond)) }

// settle runs the program until it is blocked, and returns when its next timer is due.
func settle() int64 {
	due, blocked := runtime.FaultrigSettle()
	select {
	case idle <- struct{}{}:
		due, blocked = runtime.FaultrigSettle()
	default:
	}
	if !blocked {
		abort("busy loop: a goroutine computed for a second without blocking or sleeping", isRunnable, false)
	}
	return due
}

var traffic, stepsSinceCheck int // since the last collection

// collectGarbage runs between steps. A collection empties every sync.Pool, which a program can
// notice, so it is triggered by the traffic, which is the same in every run of a seed. The real
// size of the heap counts only where the program would otherwise run out of memory.
func collectGarbage(bytes int) {
	traffic += bytes
	due := traffic > 512<<10
	if stepsSinceCheck++; !due && stepsSinceCheck%64 == 0 {
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		due = memory.HeapAlloc > 192<<20
	}
	if due {
		traffic, stepsSinceCheck = 0, 0
		runtime.GC()
		runtime.FaultrigSettle()
	}
}

func readLine(input *bufio.Reader) []byte {
	line, err := input.ReadBytes('\n')
	if err != nil {
		os.Exit(0) // the simulator has ended
	}
	return line
}

func parse(line []byte) (given step, about head) {
	must(json.Unmarshal(line, &given))
	if given.Body != nil {
		must(json.Unmarshal(given.Body, &about))
	}
	return given, about
}

func atMost(value, limit int64) int64 {
	if value > limit {
		return limit
	}
	return value
}
