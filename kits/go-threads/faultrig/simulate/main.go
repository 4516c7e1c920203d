// Command simulate builds a node with goroutines so that faultrig can simulate it:
//
//	go run ./faultrig/simulate -o node.bin .
//
// The arguments are those of `go build`, with the package last. The node gets a runtime with a
// virtual clock and a seeded scheduler (overlay.go). Go compiles its library for that once and
// caches it. Loops that poll let time pass (loops.go). With -unchecked first, the program is not
// checked for sockets and files (check.go).
//
// The exit code is 1 if the program does not compile, and 4 if it cannot be simulated.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
)

const doesNotCompile, cannotSimulate = 1, 4

func main() {
	code, err := build(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	os.Exit(code)
}

func build(arguments []string) (exitCode int, _ error) {
	if len(arguments) == 0 {
		return 2, fmt.Errorf("usage: go run ./faultrig/simulate -o node.bin PACKAGE")
	}
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		return cannotSimulate, fmt.Errorf("goroutines can be simulated only on Linux, on amd64 or arm64")
	}
	os.Setenv("CGO_ENABLED", "0")
	settings, err := exec.Command("go", "env", "GOVERSION", "GOROOT", "GOMODCACHE").Output()
	if err != nil {
		return cannotSimulate, fmt.Errorf("`go env` failed: %w", err)
	}
	version, folders, _ := strings.Cut(strings.TrimSpace(string(settings)), "\n")
	goroot, moduleCache, _ := strings.Cut(folders, "\n")
	var minor int
	if fmt.Sscanf(version, "go1.%d", &minor); minor < oldestGo || minor > newestGo {
		return cannotSimulate, fmt.Errorf("goroutines can be simulated with Go 1.%d to 1.%d, and this is %s",
			oldestGo, newestGo, version)
	}
	if arguments[0] == "-unchecked" {
		arguments = arguments[1:]
	} else if err := checkProgram(arguments[len(arguments)-1]); err != nil {
		return cannotSimulate, err
	}
	folder, err := os.MkdirTemp("", "faultrig-overlay-")
	if err != nil {
		return cannotSimulate, err
	}
	defer os.RemoveAll(folder)
	goCommand := "go"
	// A toolchain that Go has downloaded is in the module cache, whose files no overlay may replace.
	// Under another path they can be replaced.
	if moduleCache != "" && strings.HasPrefix(goroot, filepath.Clean(moduleCache)+"/") {
		link := filepath.Join(folder, "goroot")
		if err := os.Symlink(goroot, link); err != nil {
			return cannotSimulate, err
		}
		goroot, goCommand = link, filepath.Join(link, "bin", "go")
		os.Setenv("GOROOT", goroot)
		os.Setenv("GOTOOLCHAIN", "local")
	}
	library, err := patchedLibrary(goroot, minor)
	if err != nil {
		return cannotSimulate, fmt.Errorf("the runtime of %s cannot be patched: %w", version, err)
	}
	counted := withCountedLoops(programFiles(arguments[len(arguments)-1], moduleCache))
	// After a failure the program is built as it was written, so that errors quote its own text.
	for _, program := range []map[string]string{counted, nil} {
		overlay, err := writeOverlay(folder, library, program)
		if err != nil {
			return cannotSimulate, err
		}
		flags := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-w", "-tags=faketime", "-overlay=" + overlay}
		output, err := exec.Command(goCommand, append(flags, arguments...)...).CombinedOutput()
		if err == nil || len(program) == 0 {
			os.Stderr.Write(output)
			if err == nil {
				return 0, nil
			}
			break
		}
	}
	return doesNotCompile, nil
}
