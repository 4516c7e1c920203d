package main

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// The releases Go 1.N whose runtime the patches have been tested with.
const oldestGo, newestGo = 18, 27

//go:embed runtime.go.txt
var simulatedRuntime string

// patch replaces the first match of a regular expression in a file of Go's library.
type patch struct{ file, pattern, replacement string }

// prepend adds a statement at the start of a function.
func prepend(file, function, statement string) patch {
	return patch{file, `(?m)^func ` + regexp.QuoteMeta(function) + `\(.*\{$`, "$0 " + statement + ";"}
}

// hook declares a function variable and calls it at the start of a function.
func hook(file, function, declaration, call string) []patch {
	return []patch{prepend(file, function, call), {file, `\z`, "\nvar " + declaration + "\n"}}
}

func patchesFor(minor int) []patch {
	const random = "faultrigRandom(&faultrigMaps)"
	patches := []patch{
		// One processor, no sysmon to preempt a goroutine, and the seed picks the next one.
		{"runtime/proc.go", `if procresize\(procs\) != nil`, "if procs = 1; procresize(procs) != nil"},
		{"runtime/proc.go", `(?m)^func runqget\((\w+) \*p\).*\{$`, "$0 faultrigPickNext($1);"},
		prepend("runtime/proc.go", "runqput", "next = false"),
		{"runtime/proc.go", `newm\(sysmon, nil, -1\)`, ""},
		// The scavenger sleeps for times that depend on the heap, and would join the run queue.
		prepend("runtime/mgcscavenge.go", "bgscavenge", "if true { c <- 1; return }"),
		{"runtime/select.go", `(fast|cheap)randn\(uint32\(norder \+ 1\)\)`,
			"uint32(faultrigRandom(&faultrigSelects) % uint64(norder+1))"},
		prepend("runtime/signal_unix.go", "sighandler",
			"if sig == _SIGVTALRM { if !faultrigWatchdog(gp) { return }; sig = sigPreempt }"),

		prepend("sync/rwmutex.go", "(rw *RWMutex) Lock", "FaultrigBeforeLock()"),
		prepend("sync/rwmutex.go", "(rw *RWMutex) RLock", "FaultrigBeforeLock()"),
		{"math/rand/rand.go", `(?m)^func Seed\(seed int64\) \{`, "var FaultrigSalt int64; $0 seed ^= FaultrigSalt;"},
	}
	patches = append(patches, hook("sync/mutex.go", "(m *Mutex) Lock", "FaultrigBeforeLock = func() {}", "FaultrigBeforeLock()")...)
	patches = append(patches, hook("os/proc.go", "Exit", "FaultrigBeforeExit = func(int) {}", "FaultrigBeforeExit(code)")...)
	if minor >= 22 {
		return append(patches,
			prepend("runtime/rand.go", "bootstrapRand", "if true { return "+random+" }"),
			prepend("runtime/rand.go", "rand", "if true { return "+random+" }"))
	}
	patches = append(patches,
		// A stack that grows draws a number for this cache, which would change the order of maps.
		patch{"runtime/symtab.go", `ci := fastrand.*`, "ci := 0"},
		prepend("runtime/stubs.go", "fastrand", "if true { return uint32("+random+") }"),
		prepend("runtime/os_linux.go", "getRandomData", "if true { for i := range r { r[i] = byte("+random+") }; return }"))
	if minor == 18 {
		return append(patches, patch{"runtime/time_fake.go", `next := timeSleepUntil`, "next, _ := timeSleepUntil"})
	}
	return append(patches, prepend("runtime/stubs.go", "fastrand64", "if true { return "+random+" }"))
}

// patchedLibrary returns new texts for a few files of the installed Go, by their paths.
func patchedLibrary(goroot string, minor int) (map[string]string, error) {
	source := func(file string) string { return filepath.Join(goroot, "src", file) }
	// The tag `faketime` would otherwise put a header before everything that is printed.
	plainWrites, err := os.ReadFile(source("syscall/time_nofake.go"))
	if err != nil {
		return nil, err
	}
	texts := map[string]string{
		"runtime/time_fake.go": simulatedRuntime,
		"syscall/time_fake.go": strings.ReplaceAll(string(plainWrites), "!faketime", "faketime"),
	}
	for _, change := range patchesFor(minor) {
		text, isRead := texts[change.file]
		if !isRead {
			original, err := os.ReadFile(source(change.file))
			if err != nil {
				return nil, err
			}
			text = string(original)
		}
		pattern := regexp.MustCompile(change.pattern)
		match := pattern.FindStringSubmatchIndex(text)
		if match == nil {
			return nil, fmt.Errorf("%s has no match for %s", source(change.file), change.pattern)
		}
		replacement := pattern.ExpandString(nil, change.replacement, text, match)
		texts[change.file] = text[:match[0]] + string(replacement) + text[match[1]:]
	}
	byPath := map[string]string{}
	for file, text := range texts {
		byPath[source(file)] = text
	}
	return byPath, nil
}

// writeOverlay writes the texts into the folder, and returns the file for `go build -overlay`. The
// files that they replace are not changed.
func writeOverlay(folder string, replacements ...map[string]string) (string, error) {
	copies := map[string]string{}
	for _, texts := range replacements {
		for file, text := range texts {
			copies[file] = filepath.Join(folder, fmt.Sprintf("%d_%s", len(copies), filepath.Base(file)))
			if err := os.WriteFile(copies[file], []byte(text), 0o644); err != nil {
				return "", err
			}
		}
	}
	index, err := json.Marshal(map[string]any{"Replace": copies})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(folder, "overlay.json")
	return overlay, os.WriteFile(overlay, index, 0o644)
}
