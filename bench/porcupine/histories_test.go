// Checks one history with a model that Porcupine publishes in its tests. bench/porcupine_column.hpp
// copies this file into a checkout of June 2026 or later.
package porcupine

import (
	"bufio"
	"fmt"
	"os"
	"syscall"
	"testing"
)

// FAULTRIG_HISTORY names a file with an operation a line: kind, argument, answer, begin, end.
func TestFaultrigHistory(t *testing.T) {
	file, err := os.Open(os.Getenv("FAULTRIG_HISTORY"))
	if err != nil {
		t.Skip("there is no history to judge")
	}
	defer file.Close()
	var operations []Operation
	for lines := bufio.NewScanner(file); lines.Scan(); {
		var kind uint8
		var argument, answer string
		var begin, end int64
		if _, err := fmt.Sscanf(lines.Text(), "%d %q %q %d %d", &kind, &argument, &answer, &begin, &end); err != nil {
			t.Fatal(err)
		}
		operations = append(operations, Operation{
			Input: kvInput{op: kind, key: "x", value: argument}, Call: begin,
			Output: kvOutput{answer}, Return: end})
	}
	fmt.Println("linearizable:", CheckOperations(kvModel, operations))
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

// FAULTRIG_HISTORY names a file with one operation per line: key, kind, two arguments, the value
// read, whether the outcome is unknown, start and end. Reading the file is not timed.
func TestFaultrigRegister(t *testing.T) {
	file, err := os.Open(os.Getenv("FAULTRIG_HISTORY"))
	if err != nil {
		t.Skip("there is no history to check")
	}
	defer file.Close()
	var keys [][]Operation
	for lines := bufio.NewScanner(file); lines.Scan(); {
		var key int
		var start, end int64
		input, output := etcdInput{}, etcdOutput{ok: true, exists: true}
		_, err := fmt.Sscan(lines.Text(), &key, &input.op, &input.arg1, &input.arg2, &output.value,
			&output.unknown, &start, &end)
		if err != nil {
			t.Fatal(err)
		}
		for len(keys) <= key {
			keys = append(keys, nil)
		}
		keys[key] = append(keys[key], Operation{Input: input, Call: start, Output: output, Return: end})
	}
	model := etcdModel
	model.Init = func() interface{} { return 0 }
	model.Hash = func(state interface{}) uint64 { return uint64(state.(int)) }
	before, linearizable := cpuSeconds(), true
	for _, operations := range keys {
		linearizable = linearizable && CheckOperations(model, operations)
	}
	fmt.Println("linearizable:", linearizable, cpuSeconds()-before)
}
