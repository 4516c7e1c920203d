----------------------------- MODULE RunOfRaft -----------------------------
(* Whether the traces of a run are a behaviour of Election. TLC reports a   *)
(* deadlock where they are not, and `waiting` has the steps that are left.  *)
(*                                                                          *)
(* The clocks of nodes are not compared. A step that is allowed stays so    *)
(* while other nodes go on, so any one order of the nodes decides.          *)
(* Source: Cirstea, Kuppe, Loillier and Merz, "Validating Traces of         *)
(* Distributed Programs Against TLA+ Specifications" (2024).                *)
EXTENDS Election, Json, Sequences, TLC

CONSTANT Run            \* its folder

VARIABLE taken          \* how many steps of each node

IsStep(line) == line.event \in {"raft.voted", "raft.become_leader"}

Steps == TLCEval([node \in Nodes |->
           SelectSeq(ndJsonDeserialize(Run \o "/nodes/" \o node \o "/trace.jsonl"), IsStep)])

\* A run in which nobody voted shows nothing.
ASSUME \E node \in Nodes : Steps[node] # <<>>

Unfinished == {node \in Nodes : taken[node] < Len(Steps[node])}

NextLine(node) == Steps[node][taken[node] + 1]

Step(node) ==
  LET line == NextLine(node) IN
  /\ IF line.event = "raft.voted" THEN Vote(node, line.term, line.candidate)
                                  ELSE Lead(node, line.term)
  /\ taken' = [taken EXCEPT ![node] = @ + 1]

Free == {node \in Unfinished : ENABLED Step(node)}

RunInit == Init /\ taken = [node \in Nodes |-> 0]

RunNext == \/ Free # {} /\ Step(CHOOSE node \in Free : TRUE)
           \/ Unfinished = {} /\ UNCHANGED <<vars, taken>>

RunSpec == RunInit /\ [][RunNext]_<<vars, taken>>

Shown == [waiting |-> {[node |-> node, event |-> NextLine(node).event, term |-> NextLine(node).term] :
                       node \in Unfinished}]
=============================================================================
