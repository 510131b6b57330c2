---- MODULE Training ----
\* Exercises the TLA+ features that trace validation uses, so that the JVM loads their classes (see classArchive.ts).
EXTENDS Naturals, Sequences, FiniteSets, TLC
VARIABLES n, log
ASSUME TLCSet(1, <<{}, [a |-> 0]>>)
Init == n \in 0 .. 1 /\ log = <<>>
Add(by) == n < 3 /\ n' = n + 1 /\ log' = Append(log, [at |-> n, by |-> by])
Next == \E by \in {"a", "b"} : IF n = 2 THEN Add(by) ELSE Add("c") /\ TLCSet(1, <<{n}, TLCGet(1)[2]>>)
Sound ==
  /\ \A i \in DOMAIN log : \E k \in {log[i].at} \cup {9} : k \in Nat /\ ~ (k = 8)
  /\ LET last == [i \in 1 .. Len(log) |-> log[i].by] IN
     CASE log = <<>> -> TRUE
       [] OTHER -> PrintT(<<ToString(last), [log[1] EXCEPT !.at = Cardinality({1} \ {n})]>>)
====
