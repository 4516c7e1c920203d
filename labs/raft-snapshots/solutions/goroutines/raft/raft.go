// Package raft keeps a log on many nodes (Ongaro and Ousterhout, 2014). This file has its state and
// the elections.
package raft

import (
	"encoding/json"
	"log"
	"math/rand"
	"sync"
	"time"

	"lab/faultrig"
)

type Command struct {
	ID      string // empty: the entry with which a leader begins
	Request faultrig.Body
}

type Entry struct {
	Term    int
	Command Command
}

// ApplyMsg is a command that is committed, or a snapshot that stands for all up to Index.
type ApplyMsg struct {
	Index    int
	Command  Command
	Snapshot []byte
}

type persistent struct {
	Term     int
	VotedFor string
	First    int // the index of Log[0], which stands for the snapshot
	Log      []Entry
	State    []byte
}

type Raft struct {
	mu   sync.Mutex
	node *faultrig.Node
	persistent

	leader      string
	deadline    time.Time // of the next election
	commit      int
	committed   *sync.Cond
	next, match map[string]int
}

func Make(node *faultrig.Node, applyCh chan<- ApplyMsg) *Raft {
	rf := &Raft{node: node, persistent: persistent{Log: []Entry{{}}}}
	if saved := node.Load("raft"); saved != nil {
		if err := json.Unmarshal(saved, &rf.persistent); err != nil {
			log.Panic(err)
		}
	}
	rf.commit, rf.committed = rf.First, sync.NewCond(&rf.mu)
	rf.resetTimer()
	faultrig.Handle(node, "RequestVote", rf.RequestVote)
	faultrig.Handle(node, "AppendEntries", rf.AppendEntries)
	go rf.ticker()
	go rf.applier(applyCh)
	return rf
}

// Leader is empty when none is known.
func (rf *Raft) Leader() string {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.leader
}

func (rf *Raft) persist() {
	state, err := json.Marshal(rf.persistent)
	if err != nil {
		log.Panic(err)
	}
	rf.node.Save("raft", state)
}

func (rf *Raft) last() int            { return rf.First + len(rf.Log) - 1 }
func (rf *Raft) termAt(index int) int { return rf.Log[index-rf.First].Term }
func (rf *Raft) leads(term int) bool  { return rf.Term == term && rf.leader == rf.node.ID }

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(time.Duration(350+rand.Intn(300)) * time.Millisecond)
}

func (rf *Raft) enter(term int) {
	if term > rf.Term {
		rf.Term, rf.VotedFor, rf.leader = term, "", ""
		rf.persist()
	}
}

func (rf *Raft) ticker() {
	for {
		rf.mu.Lock()
		if rf.leads(rf.Term) {
			rf.resetTimer()
		} else if !time.Now().Before(rf.deadline) {
			rf.stand()
		}
		left := time.Until(rf.deadline)
		rf.mu.Unlock()
		time.Sleep(left)
	}
}

type RequestVoteArgs struct {
	Term                int
	Candidate           string
	LastIndex, LastTerm int
}

type RequestVoteReply struct {
	Term    int
	Granted bool
}

func (rf *Raft) vote(candidate string) {
	rf.VotedFor = candidate
	rf.persist()
	rf.resetTimer()
	rf.node.Log("voted", faultrig.Body{"term": rf.Term, "candidate": candidate})
}

func (rf *Raft) stand() {
	rf.Term, rf.leader = rf.Term+1, ""
	rf.vote(rf.node.ID)
	args, votes := RequestVoteArgs{rf.Term, rf.node.ID, rf.last(), rf.termAt(rf.last())}, 1
	for _, peer := range rf.node.IDs {
		if peer == rf.node.ID {
			continue
		}
		go func(peer string) {
			var reply RequestVoteReply
			if !rf.node.Call(peer, "RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			rf.enter(reply.Term)
			if rf.Term == args.Term && reply.Granted {
				if votes++; votes == len(rf.node.IDs)/2+1 {
					rf.lead()
				}
			}
		}(peer)
	}
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.enter(args.Term)
	lastTerm := rf.termAt(rf.last())
	isCurrent := args.LastTerm > lastTerm || args.LastTerm == lastTerm && args.LastIndex >= rf.last()
	mayVote := rf.VotedFor == "" || rf.VotedFor == args.Candidate
	reply.Term, reply.Granted = rf.Term, args.Term == rf.Term && isCurrent && mayVote
	if reply.Granted {
		rf.vote(args.Candidate)
	}
}
