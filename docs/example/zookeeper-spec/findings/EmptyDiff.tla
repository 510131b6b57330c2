----------------------------- MODULE EmptyDiff -----------------------------
(* A follower with one transaction restarts, and has missed nothing.       *)
(* TLC cannot evaluate LastCommitted, which indexes history with a number. *)
EXTENDS Steps

StepsNext == Take(StartAll \o Write(s2) \o RestartS2)
Expected == CheckDuringAction
=============================================================================
