---- MODULE Election ----
\* Leader election by terms and majorities. Messages are delivered instantly.
EXTENDS FiniteSets, Naturals
CONSTANTS Server, Nil
VARIABLES currentTerm, role, votedFor
Init ==
  /\ currentTerm = [s \in Server |-> 0]
  /\ role = [s \in Server |-> "follower"]
  /\ votedFor = [s \in Server |-> Nil]
Enter(i, term, newRole, candidate) ==
  /\ currentTerm' = [currentTerm EXCEPT ![i] = term]
  /\ role' = [role EXCEPT ![i] = newRole]
  /\ votedFor' = [votedFor EXCEPT ![i] = candidate]
Voters(i) == {s \in Server : votedFor[s] = i /\ currentTerm[s] = currentTerm[i]}
StartElection(i) == role[i] # "leader" /\ Enter(i, currentTerm[i] + 1, "candidate", i)
GrantVote(i, j) ==
  role[j] = "candidate" /\ currentTerm[i] < currentTerm[j] /\ Enter(i, currentTerm[j], "follower", j)
BecomeLeader(i) ==
  /\ role[i] = "candidate" /\ 2 * Cardinality(Voters(i)) > Cardinality(Server)
  /\ role' = [role EXCEPT ![i] = "leader"] /\ UNCHANGED <<currentTerm, votedFor>>
StepDown(i) == role[i] = "leader" /\ role' = [role EXCEPT ![i] = "follower"] /\ UNCHANGED <<currentTerm, votedFor>>
Next == \E i \in Server : StartElection(i) \/ BecomeLeader(i) \/ StepDown(i) \/ \E j \in Server : GrantVote(i, j)
====
