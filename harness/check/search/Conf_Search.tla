---------------------------- MODULE Conf_Search ----------------------------
(***************************************************************************)
(* Java overrides both operators (harness/tlc/search/Conf_Search.java).    *)
(***************************************************************************)
EXTENDS Conf_Data

\* Searches the runs in Conf_Search.txt, and prints the results with this mark.
Conf_RunSearch(Conf_mark) == FALSE

\* Tells the search which silent step TLC has just generated.
Conf_Label(Conf_label) == FALSE
=============================================================================
