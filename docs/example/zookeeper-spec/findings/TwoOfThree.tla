----------------------------- MODULE TwoOfThree -----------------------------
(* A leader and one follower are a quorum, but cannot accept a write.       *)
EXTENDS Steps

StepsNext == Take(Elect \o Join(s2))
Expected == zabState[s3] = BROADCAST /\ zabState[s2] = BROADCAST => ENABLED LeaderProcessRequest(s3)
=============================================================================
