package conformance.protocol;

import conformance.internals.Cells;
import conformance.internals.Choices;
import conformance.internals.EventGuard;
import conformance.internals.Failure;
import conformance.internals.PickLog;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.internals.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The loaded spec, and what the client knows about it from static analysis (module.ts). All requests share it. */
public final class Model {

  public final Spec spec;
  /** Whether a step depends only on the state, so that it may be cached. */
  public final boolean isPure;
  public final List<Property> properties = new ArrayList<>();
  /** For each disjunct of Next that the module defines, the number of its action. */
  public final int[] actions;
  /** The coverage plan of these disjuncts. */
  public final int[] plan;
  public final Choices choices = new Choices();
  /** For each disjunct, how many of its first arguments influence the strategies of a simulation. */
  public final int[] weightedArguments;
  /** Whether the spec has expressions that may make open choices. */
  public final boolean mayChoose;
  private final TrueProperties trueProperties;

  public Model(Input in) {
    Thresholds.leapTicks = in.number("leapTicks");
    Thresholds.lookaheadMoves = in.number("lookaheadMoves");
    Thresholds.sweepWork = in.number("sweepWork");
    Thresholds.trialMoves = in.number("trialMoves");
    Thresholds.firstSuccessors = in.number("firstSuccessors");
    Thresholds.cachedSearchStates = in.number("cachedSearchStates");
    Thresholds.cachedMonitorStates = in.number("cachedMonitorStates");
    Thresholds.largeSetSize = in.number("largeSetSize");
    Thresholds.splitSetSize = in.number("splitSetSize");
    Thresholds.listedRangeSize = in.number("listedRangeSize");
    Thresholds.quantifierValues = in.number("quantifierValues");
    Thresholds.graphPartSize = in.number("graphPartSize");
    Thresholds.queueFileStates = in.number("queueFileStates");
    Thresholds.queueStatesPerMiB = in.number("queueStatesPerMiB");
    spec = new Spec(in.number("seed"), in.flag("countsLevels"), in.words("variables"), in.flag("isPure"));
    isPure = spec.isPure;
    for (int i = 0, count = in.number("properties"); i < count; i++) properties.add(new Property(i, in));
    actions = in.numbers("actions");
    weightedArguments = in.numbers("weightedArguments");
    plan = in.numbers("coverage");
    mayChoose = in.flag("hasOpenChoices");
    if (mayChoose) {
      spec.observeChoices(choices, Cells.namesIn(in.value("cfgNames")), Cells.namesIn(in.value("assignedNames")));
    }
    trueProperties = TrueProperties.of(String.join("", in.words("moduleKey")));
    EventGuard.install(spec);
    PickLog.install(spec);
  }

  /**
   * Evaluates a property of a step, or of a single state if `from` is null, unless it is known to hold for these values
   * of its variables.
   */
  public boolean holds(Property property, SpecState from, SpecState to) {
    long key = TrueProperties.keyOf(property, from, to);
    if (trueProperties.contains(key)) return true;
    long doubts = choices.doubts;
    boolean isTrue = evaluate(property, from, to);
    if (isTrue && isPure && choices.doubts == doubts) trueProperties.add(key);
    return isTrue;
  }

  /** Returns the numbers of the properties of a kind that a step violates, or a single state if `from` is null. */
  public List<Integer> violated(int kind, SpecState from, SpecState to) {
    List<Integer> numbers = new ArrayList<>();
    for (Property property : properties) {
      if (property.kind == kind && !holds(property, from, to)) numbers.add(property.number);
    }
    return numbers;
  }

  /** Like `holds`, but always evaluates the property. */
  public boolean evaluate(Property property, SpecState from, SpecState to) {
    return from == null ? spec.holds(property.definition, to, null) : spec.holds(property.definition, from, to);
  }

  /** Returns the fields of an `EvaluationFailure` (runModule.ts). */
  public Map<String, Object> describe(Failure failure) {
    // Otherwise the repetition would end at the first call whose result is open.
    boolean chooses = mayChoose && failure.isInStep();
    if (chooses) choices.begin(null, new Choices.Policy(Choices.Mode.FIRST));
    Failure located;
    String locations;
    try {
      // The module has only a copy of some disjuncts, so the spec's own Next tells where their errors are.
      located = actions.length == 0 ? failure : spec.repeatWith("Conf_SpecNext", failure);
      locations = located.location() != null ? located.location() : spec.locationsOf(located);
    } finally {
      if (chooses) choices.end();
    }
    // An unknown value can only be printed while no choices are being made.
    return Json.object(
      "message",
      located.description(),
      "locations",
      locations,
      "values",
      located.stateTexts(),
      "undetermined",
      located.undeterminedSymbol()
    );
  }
}
