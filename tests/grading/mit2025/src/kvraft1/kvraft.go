// Package kvraft has versioned puts, as in 2025. The test adds the Raft of the lab's solution.
package kvraft

import (
	"6.5840/kvsrv1/rpc"
	kvtest "6.5840/kvtest1"
	"6.5840/labrpc"
	"6.5840/replica"
	tester "6.5840/tester1"
)

type Op struct {
	IsPut      bool
	Key, Value string
	Version    rpc.Tversion
}

type Result struct {
	Value   string
	Version rpc.Tversion
	Err     rpc.Err
}

type store struct{ Values map[string]Result }

func (s *store) Apply(op Op) Result {
	current, exists := s.Values[op.Key]
	switch {
	case op.IsPut && op.Version == current.Version:
		s.Values[op.Key] = Result{op.Value, op.Version + 1, "OK"}
		return Result{Err: "OK"}
	case !exists:
		return Result{Err: "ErrNoKey"}
	case op.IsPut:
		return Result{Err: "ErrVersion"}
	}
	return current
}

type KVServer struct{ replica *replica.Replica[Op, Result] }

func StartKVServer(servers []*labrpc.ClientEnd, _ tester.Tgid, me int, disk *tester.Persister, maxRaftState int) []tester.IService {
	s := &store{}
	r := replica.Start[Op, Result](servers, me, disk, maxRaftState, s, func() { s.Values = map[string]Result{} })
	return []tester.IService{&KVServer{r}, r.Raft}
}

func (kv *KVServer) Kill() {}

func (kv *KVServer) Execute(op *Op, reply *replica.Reply[Result]) {
	reply.Result, reply.IsApplied = kv.replica.Submit(*op)
}

type Clerk struct {
	client  *tester.Clnt
	servers []string
	leader  int
}

func MakeClerk(client *tester.Clnt, servers []string) kvtest.IKVClerk {
	return &Clerk{client: client, servers: servers}
}

func (ck *Clerk) execute(op Op) (result Result, wasRetried bool) {
	for ; ; ck.leader, wasRetried = (ck.leader+1)%len(ck.servers), true {
		var reply replica.Reply[Result]
		if ck.client.Call(ck.servers[ck.leader], "KVServer.Execute", &op, &reply) && reply.IsApplied {
			return reply.Result, wasRetried
		}
	}
}

func (ck *Clerk) Get(key string) (string, rpc.Tversion, rpc.Err) {
	result, _ := ck.execute(Op{Key: key})
	return result.Value, result.Version, result.Err
}

func (ck *Clerk) Put(key, value string, version rpc.Tversion) rpc.Err {
	result, wasRetried := ck.execute(Op{true, key, value, version})
	if wasRetried && result.Err == "ErrVersion" {
		return "ErrMaybe"
	}
	return result.Err
}
