---------------------------- MODULE Conf_Service ----------------------------
EXTENDS Conf_Data

\* A step may assign its action and arguments to this variable, which is not part of the state.
VARIABLE Conf_label

\* Answers requests until the client is done. Overridden in harness/tlc/service/Conf_Service.java.
Conf_Serve(Conf_mark) == FALSE
=============================================================================
