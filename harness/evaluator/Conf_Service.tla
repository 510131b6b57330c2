---------------------------- MODULE Conf_Service ----------------------------
EXTENDS Conf_Data

\* A step may assign its action and arguments to this variable, which is not part of the state.
VARIABLE Conf_label

\* Marks the formula of an action, so that BranchObserver.java finds it on the stack.
Conf_Action(Conf_number, Conf_formula) == Conf_formula

\* Marks a formula that applies the operator which an event names. EventGuard.java refuses I/O during its evaluation.
Conf_OfEvent(Conf_name, Conf_formula) == Conf_formula

\* Answers requests until the client is done. Overridden in harness/java/src/Conf_Service.java.
Conf_Serve(Conf_mark) == FALSE
=============================================================================
