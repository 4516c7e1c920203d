// Package raft is Raft (Ongaro and Ousterhout, 2014) with the interface of MIT's labs of 2023 and 2024.
package raft

import (
	"bytes"
	"math/rand"
	"sync"
	"time"

	"6.5840/labgob"
	"6.5840/labrpc"
)

const heartbeat, minTimeout = 100 * time.Millisecond, 300 * time.Millisecond

type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   any
	Snapshot                                  []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}

type Entry struct {
	Term    int
	Command any
}

type durable struct {
	Term, Vote int // Vote is -1 for none
	First      int // the index of Log[0], which stands for the snapshot
	Log        []Entry
}

type Raft struct {
	mu    sync.Mutex
	peers []*labrpc.ClientEnd
	me    int
	disk  *Persister
	durable
	snapshot []byte

	isLeader    bool
	deadline    time.Time
	commit      int
	committed   *sync.Cond
	next, match []int
}

func Make(peers []*labrpc.ClientEnd, me int, disk *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, disk: disk, snapshot: disk.ReadSnapshot()}
	if labgob.NewDecoder(bytes.NewReader(disk.ReadRaftState())).Decode(&rf.durable) != nil {
		rf.durable = durable{Vote: -1, Log: []Entry{{}}}
	}
	rf.commit, rf.committed = rf.First, sync.NewCond(&rf.mu)
	rf.resetTimer()
	go rf.tick()
	go rf.deliver(applyCh, rf.First)
	return rf
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.Term, rf.isLeader
}

func (rf *Raft) Kill() {}

func (rf *Raft) persist() {
	var state bytes.Buffer
	if err := labgob.NewEncoder(&state).Encode(rf.durable); err != nil {
		panic(err)
	}
	rf.disk.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) last() int            { return rf.First + len(rf.Log) - 1 }
func (rf *Raft) termAt(index int) int { return rf.Log[index-rf.First].Term }

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(minTimeout + time.Duration(rand.Int63n(int64(minTimeout))))
}

func (rf *Raft) observe(term int) {
	if term > rf.Term {
		rf.Term, rf.Vote, rf.isLeader = term, -1, false
		rf.persist()
	}
}

func (rf *Raft) tick() {
	for {
		rf.mu.Lock()
		if rf.isLeader {
			rf.resetTimer()
			rf.broadcast()
		} else if !time.Now().Before(rf.deadline) {
			rf.campaign()
		}
		pause := time.Until(rf.deadline)
		rf.mu.Unlock()
		if pause > heartbeat {
			pause = heartbeat
		}
		time.Sleep(pause)
	}
}

type VoteArgs struct{ Term, Candidate, LastIndex, LastTerm int }

type VoteReply struct {
	Term    int
	Granted bool
}

func (rf *Raft) campaign() {
	rf.Term, rf.Vote = rf.Term+1, rf.me
	rf.persist()
	rf.resetTimer()
	args, votes := VoteArgs{rf.Term, rf.me, rf.last(), rf.termAt(rf.last())}, 1
	for peer := range rf.peers {
		if peer == rf.me {
			continue
		}
		go func(peer int) {
			var reply VoteReply
			if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.observe(reply.Term)
			if reply.Granted && rf.Term == args.Term {
				if votes++; votes == len(rf.peers)/2+1 {
					rf.lead()
				}
			}
		}(peer)
	}
}

func (rf *Raft) RequestVote(args *VoteArgs, reply *VoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(args.Term)
	lastTerm := rf.termAt(rf.last())
	isUpToDate := args.LastTerm > lastTerm || args.LastTerm == lastTerm && args.LastIndex >= rf.last()
	reply.Term = rf.Term
	if args.Term == rf.Term && isUpToDate && (rf.Vote == -1 || rf.Vote == args.Candidate) {
		rf.Vote, reply.Granted = args.Candidate, true
		rf.persist() // the vote
		rf.resetTimer()
	}
}

func (rf *Raft) lead() {
	rf.isLeader, rf.next, rf.match = true, make([]int, len(rf.peers)), make([]int, len(rf.peers))
	for peer := range rf.next {
		rf.next[peer] = rf.last() + 1
	}
	rf.broadcast()
}

func (rf *Raft) Start(command any) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.isLeader {
		rf.Log = append(rf.Log, Entry{rf.Term, command})
		rf.persist()
		rf.broadcast()
	}
	return rf.last(), rf.Term, rf.isLeader
}

type AppendArgs struct {
	Term, PrevIndex, PrevTerm, Commit int
	Snapshot                          []byte // up to PrevIndex, if the log no longer has what the follower needs
	Entries                           []Entry
}

type AppendReply struct {
	Term, Next int
	Success    bool
}

func (rf *Raft) broadcast() {
	for peer := range rf.peers {
		if peer != rf.me {
			rf.replicate(peer)
		}
	}
}

func (rf *Raft) replicate(peer int) {
	args := AppendArgs{Term: rf.Term, PrevIndex: rf.next[peer] - 1, Commit: rf.commit}
	if args.PrevIndex < rf.First {
		args.PrevIndex, args.Snapshot = rf.First, rf.snapshot
	}
	args.PrevTerm = rf.termAt(args.PrevIndex)
	args.Entries = append(args.Entries, rf.Log[args.PrevIndex+1-rf.First:]...)
	go func() {
		var reply AppendReply
		if !rf.peers[peer].Call("Raft.AppendEntries", &args, &reply) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		if rf.observe(reply.Term); !rf.isLeader || rf.Term != args.Term || reply.Next <= rf.match[peer] {
			return
		}
		if reply.Success {
			rf.next[peer], rf.match[peer] = reply.Next, reply.Next-1
			rf.countReplicas()
		} else if reply.Next < rf.next[peer] {
			rf.next[peer] = reply.Next
			rf.replicate(peer)
		}
	}()
}

func (rf *Raft) countReplicas() {
	for index := rf.last(); index > rf.commit; index-- {
		replicas := 1
		for _, match := range rf.match {
			if match >= index {
				replicas++
			}
		}
		if replicas > len(rf.peers)/2 && rf.termAt(index) == rf.Term {
			rf.advance(index)
		}
	}
}

func (rf *Raft) advance(commit int) {
	if commit > rf.commit {
		rf.commit = commit
		rf.committed.Signal()
	}
}

func (rf *Raft) has(index, term int) bool {
	return index <= rf.First || index <= rf.last() && rf.termAt(index) == term
}

func (rf *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(args.Term)
	if reply.Term = rf.Term; args.Term < rf.Term {
		return
	}
	rf.resetTimer() // the current leader is alive
	if !rf.has(args.PrevIndex, args.PrevTerm) {
		if args.Snapshot == nil {
			if reply.Next = rf.commit + 1; reply.Next > args.PrevIndex {
				reply.Next = args.PrevIndex
			}
			return
		}
		rf.First, rf.Log, rf.snapshot = args.PrevIndex, []Entry{{Term: args.PrevTerm}}, args.Snapshot
		rf.persist()
		rf.advance(rf.First)
	}
	for i, entry := range args.Entries {
		if index := args.PrevIndex + 1 + i; !rf.has(index, entry.Term) {
			rf.Log = append(rf.Log[:index-rf.First], args.Entries[i:]...)
			rf.persist() // the entries
			break
		}
	}
	reply.Success, reply.Next = true, args.PrevIndex+len(args.Entries)+1
	if args.Commit < reply.Next {
		rf.advance(args.Commit)
	} else {
		rf.advance(reply.Next - 1)
	}
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.First {
		rf.Log = append([]Entry{{Term: rf.termAt(index)}}, rf.Log[index+1-rf.First:]...)
		rf.First, rf.snapshot = index, snapshot
		rf.persist()
	}
}

func (rf *Raft) deliver(applyCh chan ApplyMsg, applied int) {
	for {
		rf.mu.Lock()
		for applied >= rf.commit {
			rf.committed.Wait()
		}
		var message ApplyMsg
		if applied < rf.First {
			applied = rf.First
			message = ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: applied, SnapshotTerm: rf.termAt(applied)}
		} else {
			applied++
			message = ApplyMsg{CommandValid: true, Command: rf.Log[applied-rf.First].Command, CommandIndex: applied}
		}
		rf.mu.Unlock()
		applyCh <- message // without the lock, since the service may call Snapshot
	}
}
