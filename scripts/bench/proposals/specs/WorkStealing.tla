---- MODULE WorkStealing ----
\* Each executor has a sequence of tasks. It runs its newest task, or steals the oldest task of another executor.
EXTENDS Naturals, Sequences
CONSTANTS Executor, Capacity
VARIABLES deque, spawned
Init == deque = [e \in Executor |-> <<>>] /\ spawned = 0
Push(e) ==
  /\ Len(deque[e]) < Capacity
  /\ spawned' = spawned + 1 /\ deque' = [deque EXCEPT ![e] = Append(@, spawned + 1)]
Pop(e) == deque[e] # <<>> /\ deque' = [deque EXCEPT ![e] = SubSeq(@, 1, Len(@) - 1)] /\ UNCHANGED spawned
Steal(e, v) ==
  /\ deque[e] = <<>> /\ Len(deque[v]) > 1
  /\ deque' = [deque EXCEPT ![e] = <<Head(deque[v])>>, ![v] = Tail(@)] /\ UNCHANGED spawned
Next == \E e \in Executor : Push(e) \/ Pop(e) \/ \E v \in Executor \ {e} : Steal(e, v)
====
