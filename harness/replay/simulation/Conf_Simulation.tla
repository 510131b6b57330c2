-------------------------- MODULE Conf_Simulation --------------------------
EXTENDS Conf_Lib

\* Generates behaviours on request. Overridden in harness/tlc/simulation/Conf_Simulation.java.
Conf_Serve(Conf_unused) == FALSE
=============================================================================
