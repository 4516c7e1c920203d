package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"lab/faultrig"
	"lab/faultrig/mit/host"
)

// applyMsg has the fields of all years. Those of snapshots are missing in 2020.
type applyMsg struct {
	CommandValid  bool
	Command       any
	CommandIndex  int
	SnapshotValid bool
	Snapshot      []byte
	SnapshotTerm  int
	SnapshotIndex int
}

// requireFields reports the fields that the student's ApplyMsg lacks, which would read as zero.
func requireFields(original any, names ...string) {
	for _, name := range names {
		wanted, _ := reflect.TypeOf(applyMsg{}).FieldByName(name)
		field, exists := reflect.TypeOf(original).FieldByName(name)
		if !exists || !field.Type.ConvertibleTo(wanted.Type) {
			violation("missing_field", "ApplyMsg has no field `%s %v`, which the lab's interface has", name, wanted.Type)
		}
	}
}

func readApplyMsg(original any) (message applyMsg) {
	from, to := reflect.ValueOf(original), reflect.ValueOf(&message).Elem()
	for i := 0; i < to.NumField(); i++ {
		field := from.FieldByName(to.Type().Field(i).Name)
		if field.IsValid() && field.CanConvert(to.Field(i).Type()) {
			to.Field(i).Set(field.Convert(to.Field(i).Type()))
		}
	}
	// Princeton's COS 418 has the fields Index and UseSnapshot instead, and no part D.
	index, usesSnapshot := from.FieldByName("Index"), from.FieldByName("UseSnapshot")
	if index.CanInt() && usesSnapshot.Kind() == reflect.Bool {
		requireFields(original, "Command")
		return applyMsg{CommandValid: !usesSnapshot.Bool(), Command: message.Command, CommandIndex: int(index.Int())}
	}
	requireFields(original, "CommandValid", "Command", "CommandIndex")
	if !message.CommandValid && *snapshotEvery > 0 {
		requireFields(original, "SnapshotValid", "Snapshot", "SnapshotIndex")
	}
	return message
}

// state is what a snapshot contains.
type state struct {
	Applied   int
	Registers map[string]string
}

// store needs no lock, since the simulated runtime does not preempt goroutines.
type store struct {
	state
	raft     peer
	started  chan struct{} // closed when `raft` is set
	commands int
	waiting  map[string]chan faultrig.Body // by command
	indexes  map[string]int                // at which each command was applied; only for the contract
}

func newStore(snapshot []byte) *store {
	s := &store{state: state{Registers: map[string]string{}}, started: make(chan struct{}),
		waiting: map[string]chan faultrig.Body{}, indexes: map[string]int{}}
	if len(snapshot) > 0 && json.Unmarshal(snapshot, &s.state) != nil {
		violation("bad_snapshot", "the persisted snapshot is not one that was passed to Snapshot")
	}
	return s
}

func violation(event, format string, values ...any) {
	host.Node.Log(event, faultrig.Body{"what": fmt.Sprintf(format, values...)})
}

// serve returns nil if this node is not the leader. An echo needs no log, so it works from part A on.
func (s *store) serve(request faultrig.Body) faultrig.Body {
	if request["type"] == "echo" {
		if _, isLeader := s.raft.GetState(); !isLeader {
			return nil
		}
		return faultrig.Body{"type": "echo_ok", "echo": request["echo"]}
	}
	// Commands are unique strings, such as "n1.0.7 write 2 41".
	s.commands++
	command := fmt.Sprintf("%s.%d.%d %s %v", host.Node.ID, host.Life, s.commands, request["type"], request["key"])
	if request["type"] == "write" {
		value, _ := json.Marshal(request["value"])
		command += " " + string(value)
	}
	reply := make(chan faultrig.Body, 1)
	s.waiting[command] = reply
	index, isLeader := s.start(command)
	if !isLeader {
		delete(s.waiting, command)
		return nil
	}
	answer := <-reply
	if applied := s.indexes[command]; *host.ChecksContract && applied != index {
		host.BreakContract("Start returned index %d for a command that applyCh delivered at index %d", index, applied)
	}
	return answer
}

// start compares the results of Start with GetState, unless the state changes during the call.
func (s *store) start(command string) (index int, isLeader bool) {
	if !*host.ChecksContract {
		index, _, isLeader = s.raft.Start(command)
		return index, isLeader
	}
	termBefore, ledBefore := s.raft.GetState()
	index, term, isLeader := s.raft.Start(command)
	termAfter, ledAfter := s.raft.GetState()
	isStable := termBefore == termAfter && ledBefore == ledAfter
	// A leader may refuse a command, so only an accepted one is compared.
	if isStable && isLeader && (!ledAfter || term != termAfter) {
		host.BreakContract("Start returned term %d and true, while GetState returned term %d and %t", term, termAfter, ledAfter)
	}
	return index, isLeader
}

// apply accepts what the tests of any year accept: it skips entries and snapshots that it has already.
func (s *store) apply(message applyMsg) {
	if message.SnapshotValid {
		s.install(message)
		return
	}
	index := message.CommandIndex
	if !message.CommandValid {
		if index == s.Applied+1 { // a leader's no-op
			s.Applied = index
		}
		return
	}
	if index > s.Applied+1 {
		violation("apply_gap", "applyCh delivered index %d after index %d", index, s.Applied)
	}
	host.Node.Log("applied", faultrig.Body{"index": index, "command": fmt.Sprint(message.Command)})
	if index <= s.Applied {
		return
	}
	s.Applied = index
	if command, isOurs := message.Command.(string); isOurs {
		s.execute(command)
	}
	if *snapshotEvery > 0 && (index+1)%*snapshotEvery == 0 {
		s.takeSnapshot()
	}
}

func (s *store) execute(command string) {
	words := strings.SplitN(command, " ", 4)
	var reply faultrig.Body
	if len(words) == 4 && words[1] == "write" {
		s.Registers[words[2]] = words[3]
		reply = faultrig.Body{"type": "write_ok"}
	} else if len(words) == 3 && words[1] == "read" {
		reply = faultrig.Body{"type": "read_ok", "value": nil}
		if value, exists := s.Registers[words[2]]; exists {
			reply["value"] = json.RawMessage(value)
		}
	}
	if waiter := s.waiting[command]; waiter != nil {
		delete(s.waiting, command)
		if *host.ChecksContract {
			s.indexes[command] = s.Applied
		}
		waiter <- reply
	}
}

func (s *store) takeSnapshot() {
	<-s.started
	if raft, hasSnapshots := s.raft.(interface{ Snapshot(int, []byte) }); hasSnapshots {
		snapshot, _ := json.Marshal(s.state)
		raft.Snapshot(s.Applied, snapshot)
		host.Node.Log("snapshot", faultrig.Body{"index": s.Applied})
	} else {
		violation("no_snapshots", "Raft has no method Snapshot(int, []byte); the labs of 2020 and of Princeton have no part D")
	}
}

func (s *store) install(message applyMsg) {
	<-s.started
	index := message.SnapshotIndex
	raft, asksFirst := s.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool }) // 2021 and 2022
	if asksFirst && !raft.CondInstallSnapshot(message.SnapshotTerm, index, message.Snapshot) || index <= s.Applied {
		return
	}
	var installed state
	if json.Unmarshal(message.Snapshot, &installed) != nil {
		violation("bad_snapshot", "the snapshot on applyCh for index %d is not one that was passed to Snapshot", index)
		return
	}
	if installed.Applied != index {
		violation("bad_snapshot", "applyCh delivered the snapshot of index %d with SnapshotIndex %d", installed.Applied, index)
	}
	s.state = installed
	host.Node.Log("installed", faultrig.Body{"index": index})
}
