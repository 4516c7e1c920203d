// Package kvraft is a key-value service on Raft whose operations take effect exactly once.
package kvraft

import (
	"math/rand"

	"6.5840/labrpc"
	"6.5840/raft"
	"6.5840/replica"
)

type Op struct {
	Kind, Key, Value string
	Clerk, Sequence  int64
}

type Store struct {
	Values map[string]string
	Latest map[int64]int64 // by clerk: the sequence number of its last write
}

func NewStore() *Store { return &Store{map[string]string{}, map[int64]int64{}} }

func (s *Store) Apply(op Op) string {
	if op.Kind != "Get" && op.Sequence > s.Latest[op.Clerk] {
		if op.Kind == "Put" {
			s.Values[op.Key] = ""
		}
		s.Values[op.Key] += op.Value
		s.Latest[op.Clerk] = op.Sequence
	}
	return s.Values[op.Key]
}

type KVServer struct {
	rf      *raft.Raft
	replica *replica.Replica[Op, string]
}

func StartKVServer(servers []*labrpc.ClientEnd, me int, disk *raft.Persister, maxRaftState int) *KVServer {
	store := NewStore()
	r := replica.Start[Op, string](servers, me, disk, maxRaftState, store, func() { *store = *NewStore() })
	return &KVServer{r.Raft, r}
}

func (kv *KVServer) Execute(op *Op, reply *replica.Reply[string]) {
	reply.Result, reply.IsApplied = kv.replica.Submit(*op)
}

// Clerk numbers its operations, and sends each until it has been applied.
type Clerk struct {
	id, sequence int64
	try          func(Op) (string, bool)
}

func NewClerk(try func(Op) (string, bool)) *Clerk { return &Clerk{id: rand.Int63(), try: try} }

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk {
	leader := 0
	return NewClerk(func(op Op) (string, bool) {
		return replica.CallLeader[string](servers, &leader, "KVServer.Execute", &op)
	})
}

func (ck *Clerk) execute(kind, key, value string) string {
	ck.sequence++
	for {
		if result, isApplied := ck.try(Op{kind, key, value, ck.id, ck.sequence}); isApplied {
			return result
		}
	}
}

func (ck *Clerk) Get(key string) string    { return ck.execute("Get", key, "") }
func (ck *Clerk) Put(key, value string)    { ck.execute("Put", key, value) }
func (ck *Clerk) Append(key, value string) { ck.execute("Append", key, value) }
