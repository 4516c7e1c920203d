package raft

import (
	"time"

	"lab/faultrig"
)

const heartbeat = 100 * time.Millisecond

type AppendEntriesArgs struct {
	Term                int
	Leader              string
	PrevIndex, PrevTerm int
	Snapshot            []byte // up to PrevIndex, for a follower that lacks what the log has no more
	Entries             []Entry
	Commit              int
}

type AppendEntriesReply struct {
	Term    int
	Success bool
	Missing int // where the leader is to try next
}

func (rf *Raft) lead() {
	term := rf.Term
	rf.leader, rf.next, rf.match = rf.node.ID, map[string]int{}, map[string]int{}
	rf.node.Log("became_leader", faultrig.Body{"term": term, "last": rf.last()})
	for _, peer := range rf.node.IDs {
		if peer != rf.node.ID {
			rf.next[peer] = rf.last() + 1
		}
	}
	rf.put(rf.last()+1, []Entry{{Term: term}}) // what came before counts once something of this term does
	go func() {
		rf.mu.Lock()
		defer rf.mu.Unlock()
		for rf.leads(term) {
			rf.broadcast()
			rf.mu.Unlock()
			time.Sleep(heartbeat)
			rf.mu.Lock()
		}
	}()
}

// Start adds the command to the log of a leader; false: this node is none.
func (rf *Raft) Start(command Command) bool {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if !rf.leads(rf.Term) {
		return false
	}
	rf.put(rf.last()+1, []Entry{{rf.Term, command}})
	rf.broadcast()
	return true
}

func (rf *Raft) put(index int, entries []Entry) {
	rf.Log = append(rf.Log[:index-rf.First], entries...)
	for i, entry := range entries {
		rf.node.Log("appended", faultrig.Body{"index": index + i, "term": entry.Term, "last_term": rf.termAt(rf.last())})
	}
	rf.persist()
}

func (rf *Raft) broadcast() {
	for _, peer := range rf.node.IDs {
		if peer != rf.node.ID {
			rf.replicate(peer)
		}
	}
}

func (rf *Raft) replicate(peer string) {
	args := AppendEntriesArgs{Term: rf.Term, Leader: rf.node.ID, PrevIndex: rf.next[peer] - 1, Commit: rf.commit}
	if args.PrevIndex < rf.First {
		args.PrevIndex, args.Snapshot = rf.First, rf.State
	}
	args.PrevTerm = rf.termAt(args.PrevIndex)
	args.Entries = append([]Entry{}, rf.Log[args.PrevIndex+1-rf.First:]...)
	rf.next[peer] = rf.last() + 1 // a refusal brings back what is lost on its way
	go func() {
		var reply AppendEntriesReply
		if !rf.node.Call(peer, "AppendEntries", &args, &reply) {
			return
		}
		rf.mu.Lock()
		defer rf.mu.Unlock()
		rf.enter(reply.Term)
		if !rf.leads(args.Term) {
			return
		}
		if last := args.PrevIndex + len(args.Entries); reply.Success && last > rf.match[peer] {
			rf.match[peer] = last
			rf.count()
		} else if !reply.Success && reply.Missing < rf.next[peer] && args.PrevIndex > rf.match[peer] {
			rf.next[peer] = rf.match[peer] + 1
			if reply.Missing > rf.next[peer] {
				rf.next[peer] = reply.Missing
			}
			rf.replicate(peer)
		}
	}()
}

func (rf *Raft) count() {
	for index := rf.last(); index > rf.commit && rf.termAt(index) == rf.Term; index-- {
		have := 1
		for _, match := range rf.match {
			if match >= index {
				have++
			}
		}
		if have > len(rf.node.IDs)/2 {
			rf.node.Log("counted", faultrig.Body{"index": index, "term": rf.Term})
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
	return index < rf.First || index <= rf.last() && rf.termAt(index) == term
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.enter(args.Term)
	if reply.Term = rf.Term; args.Term < rf.Term {
		return
	}
	rf.leader = args.Leader
	rf.resetTimer()
	if !rf.has(args.PrevIndex, args.PrevTerm) {
		if args.Snapshot == nil {
			reply.Missing = rf.last() + 1
			for reply.Missing > rf.commit+1 && rf.termAt(reply.Missing-1) != args.PrevTerm {
				reply.Missing-- // entries of the term that the leader has there are the leader's
			}
			return
		}
		rf.First, rf.Log, rf.State = args.PrevIndex, []Entry{{Term: args.PrevTerm}}, args.Snapshot
		rf.persist()
		rf.node.Log("installed", faultrig.Body{"index": rf.First})
		rf.advance(rf.First)
	}
	for i, entry := range args.Entries {
		if index := args.PrevIndex + 1 + i; !rf.has(index, entry.Term) {
			rf.put(index, args.Entries[i:])
			break
		}
	}
	known := args.PrevIndex + len(args.Entries)
	if args.Commit < known {
		known = args.Commit
	}
	rf.advance(known)
	reply.Success = true
}

// Snapshot takes the place of the log up to index.
func (rf *Raft) Snapshot(index int, state []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.First {
		rf.Log = append([]Entry{}, rf.Log[index-rf.First:]...)
		rf.First, rf.State = index, state
		rf.persist()
	}
}

func (rf *Raft) applier(applyCh chan<- ApplyMsg) {
	for applied := 0; ; {
		rf.mu.Lock()
		for applied >= rf.commit {
			rf.committed.Wait()
		}
		message := ApplyMsg{Index: rf.First, Snapshot: rf.State}
		if applied >= rf.First {
			message = ApplyMsg{Index: applied + 1, Command: rf.Log[applied+1-rf.First].Command}
		}
		rf.mu.Unlock()
		applyCh <- message // without the lock: whoever takes it may ask for a snapshot
		applied = message.Index
	}
}
