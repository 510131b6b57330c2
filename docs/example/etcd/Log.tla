---- MODULE Log ----
\* etcd's published spec, with names for the steps that handle a message. It allows the same behaviours.
EXTENDS etcdraft

\* The spec takes several steps to handle a message. Only the last step removes the message from the network.
Prepare(m) == Receive(m) /\ messages' = messages
Finish(m) == Receive(m) /\ messages' # messages

LogNext == NextDynamic \/ \E m \in DOMAIN messages : Prepare(m) \/ Finish(m)
====
