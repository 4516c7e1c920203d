// Package labrpc stands in for the course's package of that name. It sends each call through the
// simulated network, and never repeats one.
//
// A message carries the gob encoding, which the receiver decodes, and the value's simple fields,
// which are only there for the reports.
package labrpc

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"reflect"
	"strings"
	"time"

	"lab/faultrig"
)

// ClientEnd reaches one server.
type ClientEnd struct {
	node     string
	prefix   string
	backsOff bool
}

var firstOfGroupZero int

// PlaceGroupZero moves the replicas of group 0 to the nodes from this one on.
func PlaceGroupZero(firstNode int) { firstOfGroupZero = firstNode }

// NewEnd returns the end for a replica of a group. Replica i of every group runs on node i.
func NewEnd(group, replica int) *ClientEnd {
	if group == 0 {
		replica += firstOfGroupZero
	}
	return &ClientEnd{node: faultrig.Start().IDs[replica], prefix: groupPrefix(group)}
}

// Unreachable returns an end whose calls are all lost.
func Unreachable() *ClientEnd { return &ClientEnd{} }

var raftCalls int // needs no lock, since the simulated runtime does not preempt goroutines

func IsCallingRaft() bool { return raftCalls > 0 }

var (
	windowStart   time.Time
	callsInWindow int
)

// throttle delays calls that follow each other very quickly. A clerk may retry without sleeping
// until there is a leader, which would exceed the simulator's limits on messages.
func throttle() {
	const window, freeCalls, delay = 100 * time.Millisecond, 30, 20 * time.Millisecond
	if time.Since(windowStart) >= window {
		windowStart, callsInWindow = time.Now(), 0
	}
	if callsInWindow++; callsInWindow > freeCalls {
		time.Sleep(delay)
	}
}

// LastServed is when a clerk of this node last finished a request, or got its first one.
var LastServed time.Time

// backOff delays the calls of clerks that get nowhere. If a shard is stuck, their retries would
// otherwise use up the run's CPU time before the deadline that reveals the mistake.
func backOff() {
	const stallTimeout, maxDelay = 2 * time.Second, 500 * time.Millisecond
	delay := (time.Since(LastServed) - stallTimeout) / 10
	if delay > maxDelay {
		delay = maxDelay
	}
	if !LastServed.IsZero() {
		time.Sleep(delay)
	}
}

// ClerkEnd is EndByName for a clerk of the sharded service or of its controller.
func ClerkEnd(name string) *ClientEnd {
	end := EndByName(name)
	end.backsOff = true
	return end
}

// FailedCalls counts this node's calls that got no reply in time.
var FailedCalls int

// Call returns false if no reply arrives within the node's Patience.
func (end *ClientEnd) Call(method string, args any, reply any) bool {
	if end.node == "" {
		time.Sleep(faultrig.Start().Patience)
		return false
	}
	if strings.HasPrefix(method, "Raft.") {
		raftCalls++
		defer func() { raftCalls-- }()
	} else {
		throttle()
	}
	if end.backsOff {
		backOff()
	}
	var answer payload
	if !faultrig.Start().Call(end.node, end.prefix+method, pack(method, args), &answer) {
		FailedCalls++
		return false
	}
	answer.unpack(method, reply)
	return true
}

// Serve makes the receiver's methods of the form M(args A, reply *R) callable as "Type.M".
// It calls `observe`, if that is not nil, with the name of each caller's node.
func Serve(group int, receiver any, observe func(caller string)) {
	value := reflect.ValueOf(receiver)
	for i := 0; i < value.NumMethod(); i++ {
		handler, signature := value.Method(i), value.Method(i).Type()
		if signature.NumIn() != 2 || signature.NumOut() != 0 || signature.In(1).Kind() != reflect.Pointer {
			continue
		}
		method := reflect.Indirect(value).Type().Name() + "." + value.Type().Method(i).Name
		faultrig.HandleFrom(faultrig.Start(), groupPrefix(group)+method, func(caller string, request *payload, answer *faultrig.Body) {
			if observe != nil {
				observe(caller)
			}
			args, reply := reflect.New(signature.In(0)), reflect.New(signature.In(1).Elem())
			request.unpack(method, args.Interface())
			handler.Call([]reflect.Value{args.Elem(), reply})
			*answer = pack(method, reply.Interface())
		})
	}
}

func groupPrefix(group int) string {
	if group == 0 {
		return ""
	}
	return fmt.Sprintf("group%d.", group)
}

type payload struct {
	Gob []byte `json:"gob"`
}

func (p *payload) unpack(method string, into any) {
	if err := gob.NewDecoder(bytes.NewReader(p.Gob)).Decode(into); err != nil {
		panic(fmt.Sprintf("labrpc: cannot decode a message of %s: %v", method, err))
	}
}

func pack(method string, value any) faultrig.Body {
	var encoded bytes.Buffer
	if err := gob.NewEncoder(&encoded).Encode(value); err != nil {
		panic(fmt.Sprintf("labrpc: cannot encode a message of %s: %v", method, err))
	}
	fields := simpleFields(reflect.Indirect(reflect.ValueOf(value)))
	fields["gob"] = encoded.Bytes()
	return fields
}

// simpleFields has the numbers, booleans and short strings of a struct, and the lengths of its slices.
func simpleFields(value reflect.Value) faultrig.Body {
	const longestString = 40
	fields := faultrig.Body{}
	for i := 0; value.Kind() == reflect.Struct && i < value.NumField(); i++ {
		field, declared := value.Field(i), value.Type().Field(i)
		switch kind := field.Kind(); {
		case !declared.IsExported():
		case kind == reflect.Bool:
			fields[declared.Name] = field.Bool()
		case field.CanInt():
			fields[declared.Name] = field.Int()
		case field.CanUint():
			fields[declared.Name] = int64(field.Uint())
		case kind == reflect.String && field.Len() <= longestString:
			fields[declared.Name] = field.String()
		case kind == reflect.Slice:
			fields["len("+declared.Name+")"] = field.Len()
		}
	}
	return fields
}

// ServerName is the name by which the sharded services and the clerks of 2025 know a replica.
func ServerName(group, replica int) string { return fmt.Sprintf("server-%d-%d", group, replica) }

// EndByName is the inverse of ServerName.
func EndByName(name string) *ClientEnd {
	var group, replica int
	if _, err := fmt.Sscanf(name, "server-%d-%d", &group, &replica); err != nil {
		panic(fmt.Sprintf("labrpc: there is no server %q", name))
	}
	return NewEnd(group, replica)
}
