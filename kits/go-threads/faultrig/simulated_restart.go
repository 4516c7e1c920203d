//go:build faketime

// The simulator reuses a process for many lives of many nodes. Each `init` therefore executes the
// program anew, so that no goroutine and no global variable survives a crash.

package faultrig

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"unsafe"
)

const (
	protocolDescriptor = 100 // the original standard output
	initDescriptor     = 101 // a file with the `init` line
	// The runtime reads the clock and the seed from it, before any package is initialised.
	lifeVariable = "FAULTRIG_LIFE"
)

var executable, _ = filepath.Abs(os.Args[0])

// inheritedInit returns the line that caused this execution, or nil in the very first one.
func inheritedInit() []byte {
	if os.Getenv(lifeVariable) == "" {
		// From now on, whatever the program prints goes to standard error.
		must(syscall.Dup3(1, protocolDescriptor, 0))
		must(syscall.Dup3(2, 1, 0))
		return nil
	}
	file := os.NewFile(initDescriptor, "init")
	defer file.Close()
	line, err := io.ReadAll(file)
	must(err)
	return line
}

// restart does not return.
func restart(line []byte) {
	first, _ := parse(line)
	var next life
	must(json.Unmarshal(first.Body, &next))
	seed := next.Stepped.Seed
	must(os.Setenv(lifeVariable, fmt.Sprintf("%d %d", uint64(first.Wall+clockOffset(seed)), seed)))

	memfdCreate := map[string]uintptr{"amd64": 319, "arm64": 279}[runtime.GOARCH]
	name := []byte("init\x00")
	const closeOnExec = 1
	file, _, errno := syscall.RawSyscall(memfdCreate, uintptr(unsafe.Pointer(&name[0])), closeOnExec, 0)
	if errno != 0 {
		must(errno)
	}
	_, err := syscall.Pwrite(int(file), line, 0)
	must(err)
	must(syscall.Dup3(int(file), initDescriptor, 0))
	setWatchdog(0) // it would outlive its signal handler
	must(syscall.Exec(executable, os.Args, os.Environ()))
}

func writeProtocol(text []byte) {
	for len(text) > 0 {
		count, err := syscall.Write(protocolDescriptor, text)
		if err == syscall.EINTR {
			continue
		}
		must(err)
		text = text[count:]
	}
}
