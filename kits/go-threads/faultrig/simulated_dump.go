//go:build faketime

// Goroutine dumps for a program that spins, deadlocks or calls os.Exit.

package faultrig

import (
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

const maxDumpedStacks = 8

var modulePath = func() string {
	info, _ := debug.ReadBuildInfo()
	return info.Main.Path + "/"
}()

// isProgramFile is false for the kit and for Go's library. Paths are those of -trimpath.
func isProgramFile(path string) bool {
	return strings.HasPrefix(path, modulePath) && !strings.Contains(path, "/faultrig/")
}

func watchProgram() {
	setWatchdog(250 * time.Millisecond)
	logged := &lastLine{}
	log.SetOutput(io.MultiWriter(os.Stderr, logged))
	os.FaultrigBeforeExit = func(code int) {
		if code == 0 {
			return
		}
		reason := fmt.Sprintf("log.Fatal or os.Exit(%d) was called", code)
		if time.Since(logged.at) == 0 { // in this step
			reason = fmt.Sprintf("%.200s; %s", logged.text, reason)
		}
		abort(reason, isRunning, false)
	}
}

// lastLine keeps what was logged last, since the message of log.Fatal is the cause of the exit.
type lastLine struct {
	text string
	at   time.Time
}

func (last *lastLine) Write(line []byte) (int, error) {
	last.text, last.at = strings.ReplaceAll(strings.TrimSpace(string(line)), "\n", " "), time.Now()
	return len(line), nil
}

// setWatchdog sends SIGVTALRM after each interval of CPU time. The runtime counts those in a step.
func setWatchdog(interval time.Duration) {
	const virtualTimer = 1
	value := syscall.NsecToTimeval(int64(interval))
	timer := [2]syscall.Timeval{value, value}
	syscall.RawSyscall(syscall.SYS_SETITIMER, virtualTimer, uintptr(unsafe.Pointer(&timer)), 0)
}

// Abort ends the node with the stacks of the program's goroutines. Only a simulated node has it.
func (node *Node) Abort(reason string) { abort(reason, waitsForChannel, true) }

func isRunning(state string) bool  { return strings.Contains(state, "[running") }
func isRunnable(state string) bool { return strings.Contains(state, "[runnable") }

// Of the goroutines in a deadlock, one that waits for a channel probably holds the lock.
func waitsForChannel(state string) bool { return strings.Contains(state, "[chan send") }

// abort prints in the format of Go's own fatal errors, with the suspects first.
func abort(reason string, isSuspect func(state string) bool, listsOthers bool) {
	buffer := make([]byte, 4<<20)
	var suspects, others []string
	seen := map[string]bool{}
	for _, goroutine := range strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n") {
		state, frames := programFrames(goroutine)
		if frames == "" || seen[frames] {
			continue
		}
		seen[frames] = true
		if isSuspect(state) {
			suspects = append(suspects, state+"\n"+frames)
		} else if strings.Contains(state, "[sleep") {
			others = append(others, state+"\n"+frames)
		} else {
			others = append([]string{state + "\n" + frames}, others...)
		}
	}
	if len(suspects) > 0 {
		reason += " at " + location(suspects[0])
	}
	stacks := append(suspects, others...)
	if len(stacks) > maxDumpedStacks {
		stacks = stacks[:maxDumpedStacks]
	}
	if listsOthers {
		var places []string
		for _, stack := range stacks {
			places = append(places, location(stack))
		}
		reason += "; goroutines wait at " + strings.Join(places, ", ")
	}
	// A report's headline quotes the last line.
	fmt.Fprintf(os.Stderr, "fatal error: %s\n\n%s\n%s\n", reason, strings.Join(stacks, "\n"), reason)
	syscall.Exit(2)
}

// location is that of a stack's innermost frame.
func location(stack string) string {
	return strings.TrimPrefix(strings.TrimSpace(strings.Split(stack, "\n")[2]), modulePath)
}

// programFrames returns a stack's first line and the program's own frames, without addresses.
func programFrames(goroutine string) (state, frames string) {
	lines := strings.Split(goroutine, "\n")
	for i := 2; i < len(lines); i++ {
		function := lines[i-1]
		location, _, _ := strings.Cut(strings.TrimPrefix(lines[i], "\t"), " +0x")
		arguments := strings.LastIndex(function, "(")
		isCall := arguments > 0 && !strings.HasPrefix(function, "created by")
		if strings.HasPrefix(lines[i], "\t") && isCall && isProgramFile(location) {
			frames += function[:arguments] + "(...)\n\t" + location + "\n"
		}
	}
	return lines[0], frames
}
