------------------------------ MODULE Election ------------------------------
(* Raft's elections without logs and messages: who has voted for whom, and  *)
(* who leads. Membership is fixed. Source: the Raft paper, section 5.2.     *)
EXTENDS Naturals, FiniteSets

CONSTANTS Nodes, Terms,
          VotesTwice    \* TRUE plants raft-double-vote

VARIABLES votes,        \* all that were ever on a disk
          leaders       \* all that there ever were

vars == <<votes, leaders>>

Init == votes = {} /\ leaders = {}

VotersFor(node, term) == {v.voter : v \in {w \in votes : w.candidate = node /\ w.term = term}}

\* A candidate votes for itself first. Terms never go back, and each has one vote.
Vote(voter, term, candidate) ==
  /\ voter = candidate \/ candidate \in VotersFor(candidate, term)
  /\ \A v \in votes : v.voter = voter =>
       \/ v.term < term
       \/ v.term = term /\ (v.candidate = candidate \/ VotesTwice)
  /\ votes' = votes \cup {[voter |-> voter, term |-> term, candidate |-> candidate]}
  /\ UNCHANGED leaders

Lead(node, term) ==
  /\ 2 * Cardinality(VotersFor(node, term)) > Cardinality(Nodes)
  /\ leaders' = leaders \cup {[node |-> node, term |-> term]}
  /\ UNCHANGED votes

Next == \E node \in Nodes, term \in Terms :
          Lead(node, term) \/ \E candidate \in Nodes : Vote(node, term, candidate)

Spec == Init /\ [][Next]_vars

ElectionSafety == \A a, b \in leaders : a.term = b.term => a.node = b.node
=============================================================================
