---- MODULE Probe ----
\* Tests a build of TLC (see probe.ts). It prints the known evaluation bugs that occur, and values that a
\* resident JVM would get wrong if it did not reset TLC completely.
EXTENDS Naturals, Sequences, FiniteSets, TLC
CONSTANT Values

  ---- MODULE Inner ----
  VARIABLES a, p
  Filtered == SelectSeq(<<1>>, LAMBDA e : e = a)
  PrimedInside == ENABLED (a' = 1 /\ p' = 2 /\ SelectSeq(<<1>>, LAMBDA e : e = a') = <<1>>)
  PrimedOutside == ENABLED (a' = 1 /\ p' = 2 /\ Filtered' = <<1>>)
  Can(action) == ENABLED (a' \in {1, 2} /\ action)
  Passed == ENABLED (LET new == a' IN a' \in {1, 2} /\ new = 2) /\ ~Can(a' = 3)
  ====

VARIABLES p, q
I == INSTANCE Inner WITH a <- p, p <- q
Expect(issue, isRight) == IF isRight THEN TRUE ELSE PrintT(<<"bug", issue>>)

\* TLC keeps a function over pairs lazy, and prints it only after converting it.
Shared ==
  LET first == [[e \in {1} \X {1, 2} |-> e :> p] EXCEPT ![<<1, 1>>] = <<1, 2>> :> 1]
      second == [first EXCEPT ![<<1, 2>>] = <<1, 1>> :> 1]
  IN DOMAIN second = DOMAIN first /\ ToString(first) # ToString(second) /\ Cardinality(DOMAIN second) = 2

Zero == [i \in Nat |-> p = 0]

Init == p = 0 /\ q = 0
Next ==
  /\ Expect(1145, Tail([[i \in 1 .. 2 |-> p] EXCEPT ![2] = 7])[1] = 7)
  /\ Expect(1302, Shared)
  /\ Expect(726, LET f == (2 :> p) @@ (1 :> 7) IN PrintT(f) /\ f[1] = 7)
  /\ Expect(725, I!PrimedInside /\ I!PrimedOutside)
  /\ Expect(1407, [{} -> {p}] = [{} -> {q + 1}] /\ [{p} -> {}] = [{q + 1} -> {}] /\ IsFiniteSet([{} -> Nat]))
  /\ Expect(1515, ENABLED [[i \in Nat |-> FALSE] EXCEPT ![1] = TRUE][1])
  /\ Expect(1532, ~ENABLED (p' = 1 /\ Zero'[1]))
  /\ Expect("ec64e6925", {<<a, b>> \in {<<p, 1, 2>>} : TRUE} = {})
  /\ Expect(899, I!Passed)
  /\ PrintT(<<"order", {"zz", "level", "@", "+", "name", "TRUE", "aa", "=", "z"}, [pause |-> 1, b |-> Values]>>)
  /\ UNCHANGED <<p, q>>
====
