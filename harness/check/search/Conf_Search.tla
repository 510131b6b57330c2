---------------------------- MODULE Conf_Search ----------------------------
(***************************************************************************)
(* Both operators are overridden in Java (see                              *)
(* harness/tlc/search/Conf_Search.java).                                   *)
(***************************************************************************)
EXTENDS Conf_Data

\* Searches the runs in Conf_Search.txt and prints the results, prefixed with the given marker.
Conf_RunSearch(Conf_mark) == FALSE

\* Passes the label of a step to the search. The label 0 says that the step with the latest label is complete.
Conf_Label(Conf_label) == FALSE
=============================================================================
