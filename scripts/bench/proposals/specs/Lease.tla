---- MODULE Lease ----
\* A lease that its owner must renew before the deadline.
EXTENDS Naturals
CONSTANTS Node, None, Duration
VARIABLES now, owner, deadline
Init == now = 0 /\ owner = None /\ deadline = 0
Tick == now' = now + 1 /\ UNCHANGED <<owner, deadline>>
Grant(n) == owner = None /\ owner' = n /\ deadline' = now + Duration /\ UNCHANGED now
Renew(n) == owner = n /\ now < deadline /\ deadline' = now + Duration /\ UNCHANGED <<now, owner>>
Revoke(n) == owner = n /\ now < deadline /\ owner' = None /\ UNCHANGED <<now, deadline>>
Expire == owner # None /\ now >= deadline /\ owner' = None /\ UNCHANGED <<now, deadline>>
Next == Tick \/ Expire \/ \E n \in Node : Grant(n) \/ Renew(n) \/ Revoke(n)
====
