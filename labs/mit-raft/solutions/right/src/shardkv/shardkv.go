// Package shardkv is a sharded key-value service. A group takes the configurations one by one. It
// freezes the shards that it loses, and pulls those that it gains before it goes on.
package shardkv

import (
	"encoding/json"
	"fmt"
	"time"

	"6.5840/kvraft"
	"6.5840/labrpc"
	"6.5840/raft"
	"6.5840/replica"
	"6.5840/shardctrler"
)

func shardOf(key string) int { return int(key[0]) % shardctrler.NShards }

// Op is a client's operation, the next configuration, or a shard that has been pulled.
type Op struct {
	Client     *kvraft.Op
	Config     *shardctrler.Config
	Num, Shard int
	Pulled     string
}

type Result struct {
	IsServed bool
	Value    string
}

type group struct {
	id      int
	Config  shardctrler.Config
	Stores  map[int]string   // the JSON of each shard that is served
	Missing map[int][]string // the servers from which each shard is still to be pulled
	Frozen  map[string]string
}

func frozenName(num, shard int) string { return fmt.Sprint(num, " ", shard) }

func (g *group) Apply(op Op) (result Result) {
	switch {
	case op.Client != nil:
		shard, store := shardOf(op.Client.Key), kvraft.NewStore()
		if json.Unmarshal([]byte(g.Stores[shard]), store) == nil {
			result = Result{true, store.Apply(*op.Client)}
			encoded, _ := json.Marshal(store)
			g.Stores[shard] = string(encoded)
		}
	case op.Config != nil:
		if op.Config.Num == g.Config.Num+1 && len(g.Missing) == 0 {
			g.reconfigure(*op.Config)
		}
	case op.Num == g.Config.Num && g.Missing[op.Shard] != nil:
		g.Stores[op.Shard] = op.Pulled
		delete(g.Missing, op.Shard)
	}
	return result
}

func (g *group) reconfigure(next shardctrler.Config) {
	for shard, owner := range next.Shards {
		switch previous := g.Config.Shards[shard]; {
		case previous == g.id && owner != g.id:
			g.Frozen[frozenName(next.Num, shard)] = g.Stores[shard]
			delete(g.Stores, shard)
		case previous == 0 && owner == g.id:
			g.Stores[shard] = "{}"
		case previous != g.id && owner == g.id:
			g.Missing[shard] = g.Config.Groups[previous]
		}
	}
	g.Config = next
}

type ShardKV struct {
	rf      *raft.Raft
	replica *replica.Replica[Op, Result]
	group   *group
}

type endMaker = func(string) *labrpc.ClientEnd

func StartServer(servers []*labrpc.ClientEnd, me int, disk *raft.Persister, maxRaftState int, id int,
	controllers []*labrpc.ClientEnd, makeEnd endMaker) *ShardKV {
	g := &group{}
	r := replica.Start[Op, Result](servers, me, disk, maxRaftState, g, func() {
		*g = group{id: id, Stores: map[int]string{}, Missing: map[int][]string{}, Frozen: map[string]string{}}
	})
	kv := &ShardKV{r.Raft, r, g}
	go func() {
		for controller := shardctrler.MakeClerk(controllers); ; time.Sleep(200 * time.Millisecond) {
			if _, isLeader := kv.rf.GetState(); isLeader {
				kv.catchUp(controller, makeEnd)
			}
		}
	}()
	return kv
}

func (kv *ShardKV) catchUp(controller *shardctrler.Clerk, makeEnd endMaker) {
	kv.replica.Lock()
	num, missing := kv.group.Config.Num, map[int][]string{}
	for shard, servers := range kv.group.Missing {
		missing[shard] = servers
	}
	kv.replica.Unlock()
	for shard, servers := range missing {
		if pulled, isFrozen := callGroup[string](servers, makeEnd, "ShardKV.Pull", frozenName(num, shard)); isFrozen {
			kv.replica.Submit(Op{Num: num, Shard: shard, Pulled: pulled})
		}
	}
	if next := controller.Query(num + 1); next.Num > num {
		kv.replica.Submit(Op{Config: &next})
	}
}

func (kv *ShardKV) Pull(name string, reply *replica.Reply[string]) {
	kv.replica.Lock()
	defer kv.replica.Unlock()
	reply.Result, reply.IsApplied = kv.group.Frozen[name]
}

func (kv *ShardKV) Execute(op *kvraft.Op, reply *replica.Reply[Result]) {
	reply.Result, reply.IsApplied = kv.replica.Submit(Op{Client: op})
}

func callGroup[R any](servers []string, makeEnd endMaker, method string, args any) (R, bool) {
	var ends []*labrpc.ClientEnd
	for _, server := range servers {
		ends = append(ends, makeEnd(server))
	}
	return replica.CallLeader[R](ends, new(int), method, args)
}

func MakeClerk(controllers []*labrpc.ClientEnd, makeEnd endMaker) *kvraft.Clerk {
	controller, config := shardctrler.MakeClerk(controllers), shardctrler.Config{}
	return kvraft.NewClerk(func(op kvraft.Op) (string, bool) {
		result, _ := callGroup[Result](config.Groups[config.Shards[shardOf(op.Key)]], makeEnd, "ShardKV.Execute", &op)
		if !result.IsServed {
			time.Sleep(50 * time.Millisecond)
			config = controller.Query(-1)
		}
		return result.Value, result.IsServed
	})
}
