package conformance.search;

import conformance.internals.BranchObserver;
import conformance.internals.Choice;
import conformance.internals.Choices;
import conformance.internals.Choices.Mode;
import conformance.internals.Patterns;
import conformance.internals.Thresholds;
import conformance.protocol.Input;
import conformance.protocol.Model;
import conformance.protocol.Property;
import conformance.protocol.Request;
import conformance.search.Search.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tlc2.util.FP64;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** The events and settings of a request about traces. `search` decides its runs, and sends a result for each. */
public final class Batch {

  private static final int MOST_FOR_COVERAGE = 1_000_000;
  /** The moves for each step that the partitions of a run and the guided search of the whole need at least. */
  private static final int PARTITIONED_MOVES_PER_STEP = 2;

  final Model model;
  final int variableCount;
  final boolean isPure;
  /** Whether large choices are narrowed by the logged state. */
  final boolean narrows;
  /** Null unless the request asks for the branches that the steps take. */
  BranchObserver coverage;
  boolean wantsStates;
  final boolean hasSilent;
  final boolean isBoundGiven;
  final int maxSilent;
  final int maxRelevantSilent;
  /** For each variable, whether a silent step may change it. */
  final boolean[] changesSilently;
  final Clocks clocks;
  /** The move budget of the first search, which has no partial-order reduction. */
  int firstPassBudget;
  /** The number of steps before a mismatch at which its explanation starts. */
  int lookBack;
  final EventTable events;
  /** What the first event of each trace says about the initial state (initialValues.ts). */
  Value[] firstEvents;
  /** The silent steps that are relevant to each kind of event (relevantSilentSteps.ts). */
  private Value[] relevantSteps;
  private long[] relevanceFingerprints;
  private final Map<Set<Long>, Integer> relevanceNumbers = new HashMap<>();
  int monitors;
  final List<Obligation> obligations = new ArrayList<>();
  /** The reductions that have pruned anything in the current run. */
  final Set<String> reductions = new TreeSet<>();
  final Watchdog watchdog;
  Multipliers multipliers = new Multipliers();
  final Choices choices;
  /** Whether the spec has expressions that may make open choices. */
  final boolean mayChoose;
  /** The size of the largest set whose order was open in the current run. */
  int largestOrder;
  /** Whether a search of the current run has tried successors in another order than TLC's. */
  boolean hasReordered;
  boolean trustsShapes = true;

  /** The constraints on the initial state, by index, whose logged start is an initial state of the spec. */
  final Set<Integer> initialStarts = new HashSet<>();

  final Request request;
  private final Input in;
  private final List<Property> properties;
  private Boolean isLabelled;
  private Run run;
  /** Among the searches of the whole run, the one that has matched the most events. */
  private Search furthest;
  /** A witness that ignores the obligations, while the search looks for one that meets them. */
  private Result unverified;

  public Batch(Model model, Request request) {
    this.model = model;
    this.request = request;
    in = request.in;
    variableCount = model.spec.variableCount();
    isPure = model.isPure;
    properties = model.properties;
    for (Property property : properties) if (property.kind == Property.MONITOR) monitors++;
    mayChoose = model.mayChoose;
    choices = model.choices;
    choices.reset();
    watchdog = new Watchdog(request, model.spec);
    narrows = in.flag("narrows") && isPure;
    hasSilent = in.flag("hasSilent");
    isBoundGiven = in.flag("isBoundGiven");
    maxSilent = in.number("maxSilent");
    maxRelevantSilent = in.number("maxRelevantSilent");
    for (int count = in.number("tables"); count > 0; count--) {
      String name = in.word();
      Value table = in.value();
      model.spec.define(name, table);
      if (name.equals("Conf_First")) firstEvents = ((TupleValue) table).elems;
      if (name.equals("Conf_Relevant")) relevantSteps = ((TupleValue) table).elems;
    }
    model.spec.define("Conf_HasCoverage", BoolValue.ValFalse);
    events = new EventTable(model.spec, narrows, mayChoose, in);
    changesSilently = new boolean[variableCount];
    for (int variable : in.numbers("silentVariables")) changesSilently[variable] = true;
    clocks = new Clocks(events, in);
  }

  /** Whether each silent action is relevant, with any arguments, to one of some kinds of events. */
  boolean areAllRelevant(List<Integer> kinds) {
    for (int action = 0; !kinds.isEmpty() && action < relevantSteps[0].size(); action++) {
      boolean isRelevant = false;
      for (int kind : kinds) {
        for (Value arguments : Patterns.itemsOf(Patterns.itemsOf(relevantSteps[kind])[action])) {
          isRelevant |= arguments.size() == 0;
        }
      }
      if (!isRelevant) return false;
    }
    return !kinds.isEmpty();
  }

  /** Returns a positive number that lists of kinds share only if the same silent steps are relevant to them. */
  int relevanceOf(List<Integer> kinds) {
    if (relevanceFingerprints == null) {
      relevanceFingerprints = Arrays.stream(relevantSteps)
        .mapToLong(row -> row.fingerPrint(FP64.New()))
        .toArray();
    }
    Set<Long> rows = new HashSet<>();
    for (int kind : kinds) rows.add(relevanceFingerprints[kind]);
    return relevanceNumbers.computeIfAbsent(rows, unused -> relevanceNumbers.size() + 1);
  }

  /** Determines whether the step for an event computes its arguments, which costs time and may fail. */
  void setLabelled(Boolean value) {
    if (!value.equals(isLabelled)) model.spec.define("Conf_IsLabelled", value ? BoolValue.ValTrue : BoolValue.ValFalse);
    isLabelled = value;
  }

  /** Reads the settings that precede the runs, and returns the footprints to which their events refer. */
  Footprint[] readSettings() {
    int[] plan = in.numbers("coverage");
    if (plan.length > 0) {
      coverage = new BranchObserver(model.spec, plan);
      model.spec.define("Conf_HasCoverage", BoolValue.ValTrue);
    }
    wantsStates = in.flag("wantsStates");
    firstPassBudget = in.number("firstPassBudget");
    lookBack = in.number("lookBack");
    for (int i = 0, count = in.number("obligations"); i < count; i++) obligations.add(new Obligation(i, in));
    int[][] modeConflicts = new int[in.number("modeConflicts")][];
    for (int i = 0; i < modeConflicts.length; i++) modeConflicts[i] = in.numbers();
    Footprint[] footprints = new Footprint[in.number("footprints")];
    for (int i = 0; i < footprints.length; i++) footprints[i] = new Footprint(in, modeConflicts);
    return footprints;
  }

  /** Returns whether all runs were searched to their end. */
  public boolean search() throws InterruptedException {
    RunReader runs = new RunReader(this);
    watchdog.start();
    try {
      return searchAll(runs);
    } finally {
      watchdog.interrupt();
      watchdog.join();
    }
  }

  /** Searches the runs in order, and stops after a run that reaches a limit. */
  private boolean searchAll(RunReader runs) {
    Evaluator evaluator = null;
    for (int number = 0, count = in.number("runs"); number < count; number++) {
      if (evaluator == null || evaluator.size() > Thresholds.cachedSearchStates) evaluator = new Evaluator(
        this,
        properties,
        Mode.EXACT
      );
      run = runs.read();
      furthest = null;
      unverified = null;
      hasReordered = false;
      reductions.clear();
      multipliers = new Multipliers();
      watchdog.begin(number, run);
      try {
        Result result = answer(evaluator);
        watchdog.end(result.withInitialStart(initialStarts.contains(run.first)));
      } catch (Request.Cancelled | OutOfMemoryError limit) {
        if (furthest != null) watchdog.sendSample(furthest, multipliers);
        Result reached = unverified == null ? Result.cut(furthest) : unverified;
        watchdog.end(reached.endedBy(limit instanceof OutOfMemoryError ? "OutOfMemoryError" : "OutOfTime"));
        in.skipRest();
        return false;
      }
    }
    return true;
  }

  /** If the lookahead turns out to be wrong about the spec, the rest of the batch is searched without it. */
  private Result answer(Evaluator evaluator) {
    try {
      return run.blocked == null ? decideWithObligations(evaluator) : Anomaly.find(run, evaluator);
    } catch (Lookahead.Contradiction contradiction) {
      trustsShapes = false;
      reductions.clear();
      return answer(evaluator);
    }
  }

  /** Obligations make the search more expensive, so they are only enforced if the first witness does not meet them. */
  private Result decideWithObligations(Evaluator evaluator) {
    Result result = decide(evaluator);
    if (obligations.isEmpty() || result.witness == null) return result;
    Obligations tracked = new Obligations(this, run);
    boolean areMet = tracked.follow(result.witness, result.witness.best);
    if (run.continues) {
      for (Node end : result.witness.ends) tracked.follow(result.witness, end);
    }
    unverified = result.withPending(tracked);
    // The next segment also needs the other paths to each final state, because they may have fewer obligations.
    if (areMet && !(run.continues && tracked.areEnforced())) return unverified;
    if (result.witness.evaluator.mode != Mode.FIXED_ORDER && tracked.cannotBeMet(result.witness)) {
      return result.endedBy("exhausted").withViolation(tracked);
    }
    run.enforced = tracked;
    run.everyOrder = false;
    result = decide(evaluator);
    return result.witness != null ? result.withPending(tracked) : result.withViolation(tracked);
  }

  /** Other choices than TLC's own are only tried if these do not match. */
  private Result decide(Evaluator evaluator) {
    if (!mayChoose) return search(evaluator);
    if (
      run.starts.length > 0 && Choice.hasFixedOrder(Choice.findIn(((TupleValue) run.starts[0]).elems, variableCount))
    ) {
      return search(new Evaluator(this, properties, Mode.FIXED_ORDER));
    }
    largestOrder = 0;
    Result result = search(evaluator.withFirstChoices());
    if ((result.witness != null && !run.continues) || evaluator.withFirstChoices().isComplete()) return result;
    boolean hasTooManyOrders = largestOrder > Evaluator.MOST_ORDERED;
    if (result.isRefutation && largestOrder > 0 && !run.everyOrder && run.enforced == null) {
      if (search(new Evaluator(this, properties, Mode.ABSTRACT)).isRefutation) return result;
    }
    return search(hasTooManyOrders ? new Evaluator(this, properties, Mode.FIXED_ORDER) : evaluator);
  }

  private Result search(Evaluator evaluator) {
    Search first = newSearch(evaluator);
    boolean hasAlternatives = !run.continues && !run.everyOrder && (hasSilent || !run.hasOneOrder());
    if (
      mayChoose &&
      evaluator.mode == Mode.EXACT &&
      !run.continues &&
      !run.everyOrder &&
      first.advance(firstPassBudget) == Status.OPEN &&
      choices.haveMattered
    ) {
      // States that differ only in their choices coincide in this relaxation, and its refutation is valid.
      Result relaxed = search(new Evaluator(this, properties, Mode.RELAXED));
      if (relaxed.isRefutation) return relaxed;
    }
    boolean mayPartition = hasAlternatives && run.reduces && !hasSilent && run.enforced == null;
    Partition partition = null;
    if (mayPartition && run.required > firstPassBudget) {
      // The first search of a long run only continues while it is cheaper than that of the partitions would be.
      first.movesPerStep = PARTITIONED_MOVES_PER_STEP;
      if (first.advance(firstPassBudget) == Status.OPEN) partition = new Partition(run, evaluator.withoutProperties());
      if (partition != null && !partition.hasParts()) {
        first.movesPerStep = Search.MOVES_PER_STEP;
        first.stalled = 0;
      }
    }
    if (!run.continues && !run.everyOrder) first = SuccessorOrder.alternate(first, hasAlternatives);
    if (first.advance(hasAlternatives ? firstPassBudget : Long.MAX_VALUE) != Status.OPEN) {
      try {
        // Coverage also reports the branches that other matching states could take.
        if (coverage != null && !hasAlternatives) first.visitRest(MOST_FOR_COVERAGE);
      } catch (Request.Cancelled | OutOfMemoryError limit) {
        // The result remains valid.
        request.sendLimited();
      }
      return Result.of(first, first);
    }

    if (mayPartition) {
      // Undoing an event would inspect unknown values.
      Search eager =
        evaluator.mode == Mode.ABSTRACT ? null : new EagerEvents(run, evaluator).decide(first.best.cut.events);
      if (eager != null) return Result.of(eager, eager);
      if (partition == null) partition = new Partition(run, evaluator.withoutProperties());
      if (partition.hasParts()) {
        partition.search();
        Search guided = newSearch(evaluator);
        if (partition.refuted != null) {
          reductions.add(Candidates.PARTITIONING);
          try {
            partition.refuted.catchUp();
            guided.guide = partition.order();
            guided.advance(Thresholds.trialMoves);
          } catch (Request.Cancelled | OutOfMemoryError limit) {
            // The refutation remains valid.
            request.sendLimited();
            guided = first;
          }
          return Result.of(partition.refuted.decisive(), guided).withPartition(partition.refuted.leader.run);
        }
        guided.guide = partition.order();
        if (guided.advance(firstPassBudget) != Status.OPEN) return Result.of(guided, guided);
      }
    }

    Portfolio portfolio = new Portfolio(run, evaluator);
    portfolio.forgets = !needsStates();
    if (portfolio.advance(Long.MAX_VALUE) == Status.WITNESS) return Result.of(portfolio.leader, portfolio.leader);
    Search shown = portfolio.leader;
    try {
      shown = portfolio.longest();
    } catch (Request.Cancelled | OutOfMemoryError limit) {
      // The refutation remains valid.
      request.sendLimited();
    }
    return Result.of(
      portfolio.decisive(),
      shown.best == null || shown.best.cut.events >= first.best.cut.events ? shown : first
    );
  }

  private Search newSearch(Evaluator evaluator) {
    Search search = new Search(run, evaluator, new Candidates(run, this, 0, null));
    return needsStates() ? search : search.forgetting();
  }

  /** Whether the result depends on the states along the whole path. */
  private boolean needsStates() {
    return wantsStates || coverage != null || !obligations.isEmpty();
  }

  /** Called before each move. Ends the search if a limit has been reached. */
  void watch(Search search) {
    // Unknown values cannot be reported.
    boolean isWhole = search.run == run && search.best != null && search.evaluator.mode != Mode.ABSTRACT;
    if (isWhole && (furthest == null || search.best.cut.events > furthest.best.cut.events)) furthest = search;
    watchdog.move(furthest == null ? null : furthest.best);
    if (furthest != null && watchdog.wantsSample) watchdog.sendSample(furthest, multipliers);
  }
}
