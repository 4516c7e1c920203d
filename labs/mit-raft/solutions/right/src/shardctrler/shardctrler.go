// Package shardctrler keeps the numbered configurations. It balances the shards with as few moves
// as possible.
package shardctrler

import (
	"math/rand"
	"sort"

	"6.5840/labrpc"
	"6.5840/raft"
	"6.5840/replica"
)

const NShards = 10

type Config struct {
	Num    int
	Shards [NShards]int
	Groups map[int][]string
}

type Op struct {
	ID    int64 // 0 for a query
	Num   int
	Join  map[int][]string
	Leave []int
	Move  map[int]int // groups by shard
}

type history struct {
	Configs []Config
	Done    map[int64]bool
}

func (h *history) Apply(op Op) Config {
	if op.ID != 0 && !h.Done[op.ID] {
		h.Done[op.ID] = true
		h.Configs = append(h.Configs, successor(h.Configs[len(h.Configs)-1], op))
	}
	if op.Num < 0 || op.Num >= len(h.Configs) {
		op.Num = len(h.Configs) - 1
	}
	return h.Configs[op.Num]
}

func successor(old Config, op Op) Config {
	next := Config{Num: old.Num + 1, Shards: old.Shards, Groups: map[int][]string{}}
	for _, groups := range []map[int][]string{old.Groups, op.Join} {
		for group, servers := range groups {
			next.Groups[group] = servers
		}
	}
	for _, group := range op.Leave {
		delete(next.Groups, group)
	}
	for shard, group := range op.Move {
		next.Shards[shard] = group
	}
	if len(op.Move) == 0 {
		rebalance(&next)
	}
	return next
}

func rebalance(config *Config) {
	counts := map[int]int{}
	for _, group := range config.Shards {
		counts[group]++
	}
	var groups []int
	for group := range config.Groups {
		groups = append(groups, group)
	}
	// The groups that have most keep the remainder.
	sort.Ints(groups)
	sort.SliceStable(groups, func(i, j int) bool { return counts[groups[i]] > counts[groups[j]] })
	wanted := map[int]int{}
	for i := 0; i < NShards && len(groups) > 0; i++ {
		wanted[groups[i%len(groups)]]++
	}
	for shard, owner := range config.Shards {
		if counts[owner] <= wanted[owner] {
			continue
		}
		receiver := 0
		for _, group := range groups {
			if counts[group] < wanted[group] {
				receiver = group
			}
		}
		config.Shards[shard] = receiver
		counts[owner]--
		counts[receiver]++
	}
}

type ShardCtrler struct {
	rf      *raft.Raft
	replica *replica.Replica[Op, Config]
}

func StartServer(servers []*labrpc.ClientEnd, me int, disk *raft.Persister) *ShardCtrler {
	h := &history{[]Config{{}}, map[int64]bool{}}
	r := replica.Start[Op, Config](servers, me, disk, -1, h, func() {})
	return &ShardCtrler{r.Raft, r}
}

func (sc *ShardCtrler) Execute(op *Op, reply *replica.Reply[Config]) {
	reply.Result, reply.IsApplied = sc.replica.Submit(*op)
}

type Clerk struct {
	servers []*labrpc.ClientEnd
	leader  int
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk { return &Clerk{servers: servers} }

func (ck *Clerk) execute(op Op) Config {
	for {
		if config, isApplied := replica.CallLeader[Config](ck.servers, &ck.leader, "ShardCtrler.Execute", &op); isApplied {
			return config
		}
	}
}

func (ck *Clerk) Query(num int) Config         { return ck.execute(Op{Num: num}) }
func (ck *Clerk) Join(groups map[int][]string) { ck.execute(Op{ID: rand.Int63() | 1, Join: groups}) }
func (ck *Clerk) Leave(groups []int)           { ck.execute(Op{ID: rand.Int63() | 1, Leave: groups}) }

func (ck *Clerk) Move(shard, group int) {
	ck.execute(Op{ID: rand.Int63() | 1, Move: map[int]int{shard: group}})
}
