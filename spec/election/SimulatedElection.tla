------------------------- MODULE SimulatedElection -------------------------
(***************************************************************************)
(* For traces of simulated servers, which start in any term, and recover   *)
(* their term from a ledger file.                                          *)
(***************************************************************************)
EXTENDS BlazingMQLeaderElection

\* Before any process has started, i gets the term of a past that is too long to run.
Restore(i, term) ==
    /\ \A j \in Server : state[j] = Crashed
    /\ currentTerm[i] = 0
    /\ currentTerm' = [currentTerm EXCEPT ![i] = term]
    /\ durableTerm' = [durableTerm EXCEPT ![i] = term]
    /\ UNCHANGED <<messages, state, leaderVars, supporters, roundVars, linkVars, quorumSetting, spent>>

\* Replaces Remembered. After a power failure or a rollover (S10), a ledger file can end in an earlier term than it did at
\* the start of the process, or be empty. No run has 50 terms. The ledger's trace checks which term the file has.
RememberedInFile(i) ==
    LET known == Larger(durableTerm[i], currentTerm[i]) IN {0} \cup {Larger(0, known - age) : age \in 0..50}

SimulatedNext == Next \/ \E i \in Server, term \in Nat : Restore(i, term)
=============================================================================
