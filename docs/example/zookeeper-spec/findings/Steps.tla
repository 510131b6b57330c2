------------------------------- MODULE Steps -------------------------------
(* Restricts the published spec to a list of its steps, which are named as *)
(* in its variable recorder. No action is changed.                         *)
EXTENDS ZkV3_7_0
CONSTANTS s1, s2, s3
VARIABLE taken

NoLimits == [none |-> 0]

StepsInit == Init /\ taken = 0
Take(steps) == taken < Len(steps) /\ Next /\ recorder'.pc = steps[taken + 1] /\ taken' = taken + 1

Hear(i, j) == << <<"FLEReceiveNotmsg", i, j>>, <<"FLEHandleNotmsg", i>> >>
Agree(i, j) == Hear(i, j) \o << <<"FLEWaitNewNotmsg", i>> >>

\* s2 and s3 elect s3.
Elect == << <<"FLENotmsgTimeout", s3>>, <<"FLEHandleNotmsg", s3>> >> \o Agree(s2, s3) \o Agree(s3, s2)

Join(i) ==
  << <<"ConnectAndFollowerSendFOLLOWERINFO", s3, i>>, <<"LeaderProcessFOLLOWERINFO", s3, i>>,
     <<"FollowerProcessLEADERINFO", i, s3>>, <<"LeaderProcessACKEPOCH", s3, i>>,
     <<"LeaderSyncFollower", s3, i>>, <<"FollowerProcessSyncMessage", i, s3>>,
     <<"FollowerProcessNEWLEADER", i, s3>>, <<"LeaderProcessACKLD", s3, i>>,
     <<"FollowerProcessUPTODATE", i, s3>> >>

StartAll == Elect \o Agree(s1, s3) \o Join(s2) \o Join(s1)

\* A write that the follower i acknowledges and commits.
Write(i) ==
  << <<"LeaderProcessRequest", s3>>, <<"FollowerProcessPROPOSAL", i, s3>>,
     <<"LeaderProcessACK", s3, i>>, <<"FollowerProcessCOMMIT", i, s3>> >>

RestartS2 ==
  << <<"NodeCrash", s2>>, <<"NodeStart", s2>>, <<"FLEReceiveNotmsg", s3, s2>>, <<"FLEReceiveNotmsg", s1, s2>> >>
    \o Hear(s2, s3) \o Hear(s2, s1) \o Hear(s2, s1) \o Join(s2)
=============================================================================
