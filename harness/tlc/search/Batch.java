package conformance;

import conformance.Choices.Mode;
import conformance.Evaluator.Property;
import conformance.Search.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.ToolIO;
import util.UniqueString;

/** Reads the runs of one request, searches each within the limits, and prints a result for each. */
public final class Batch {
  /** The maximum number of states and steps that stay cached from one run to the next. */
  private static final int MOST_KEPT = 200_000;
  private static final int MOST_FOR_COVERAGE = 1_000_000;

  final SearchModule module = new SearchModule();
  final UniqueString[] variables;
  /** With coverage: the variables in which a step records its branches. They are not part of a state. */
  final UniqueString[] marks;
  final boolean isPure;
  /** Whether the spec may read the length of the behaviour with TLCGet("level"). */
  final boolean countsLevels;
  final boolean wantsStates;
  final boolean hasSilent;
  final boolean isBoundGiven;
  final int maxSilent;
  final int maxRelevantSilent;
  /** The move budget of the first search, which has no partial-order reduction. */
  final int firstPassBudget;
  /** The number of steps before a mismatch at which its explanation starts. */
  final int lookBack;
  /** The distinct events, as values of the generated module. */
  final Value[] kinds;
  int monitors;
  final List<Obligation> obligations = new ArrayList<>();
  /** The reductions that have pruned anything in the current run. */
  final Set<String> reductions = new TreeSet<>();
  final Watchdog watchdog;
  final Choices choices = new Choices();
  /** Whether the spec has expressions that may make open choices. */
  final boolean mayChoose;
  /** The size of the largest set whose order was open in the current run. */
  int largestOrder;

  private final Input in;
  private final List<Property> properties = new ArrayList<>();
  private final Footprint[] footprints;
  private Run run;
  /** Among the searches of the whole run, the one that has matched the most events. */
  private Search furthest;
  /** A witness that ignores the obligations, while the search looks for one that meets them. */
  private Result unverified;

  public Batch(String mark) throws IOException {
    // TLC stores the directory of the root module as its "user directory".
    in = new Input(
        Files.readString(Path.of(ToolIO.getUserDir(), "Conf_Search.txt")), (RecordValue) module.constant("Conf_Names"));
    watchdog = new Watchdog(mark.replace("\"", ""), in.number());
    mayChoose = in.flag();
    if (mayChoose) new ChoiceSites(module.tool, choices, Cells.namesIn(in.value()), Cells.namesIn(in.value()));
    isPure = in.flag();
    countsLevels = in.flag();
    wantsStates = in.flag();
    hasSilent = in.flag();
    isBoundGiven = in.flag();
    maxSilent = in.number();
    maxRelevantSilent = in.number();
    firstPassBudget = in.number();
    lookBack = in.number();
    variables = in.names();
    marks = in.names();
    for (int i = 0, count = in.number(); i < count; i++) properties.add(new Property(i, in));
    for (Property property : properties)
      if (property.kind == Property.MONITOR) monitors++;
    for (int i = 0, count = in.number(); i < count; i++) obligations.add(new Obligation(i, in));
    for (int count = in.number(); count > 0; count--) module.define(in.word(), in.value());
    kinds = ((TupleValue) module.constant("Conf_E").toTuple()).elems;
    int[][] modeConflicts = new int[in.number()][];
    for (int i = 0; i < modeConflicts.length; i++) modeConflicts[i] = in.numbers();
    footprints = new Footprint[in.number()];
    for (int i = 0; i < footprints.length; i++) footprints[i] = new Footprint(in, modeConflicts);
  }

  public void run() throws InterruptedException {
    watchdog.start();
    try {
      searchAll();
    } finally {
      watchdog.interrupt();
      watchdog.join();
    }
    // TLC then model-checks the generated module, which now has no initial state.
    module.define("Conf_given", IntValue.gen(0));
  }

  /** Searches the runs in order, and stops after a run that reaches a limit. */
  private void searchAll() {
    Evaluator evaluator = null;
    for (int number = 0, count = in.number(); number < count; number++) {
      if (evaluator == null || evaluator.size() > MOST_KEPT) evaluator = new Evaluator(this, properties, Mode.EXACT);
      run = Run.read(in, footprints, !obligations.isEmpty());
      furthest = null;
      unverified = null;
      reductions.clear();
      watchdog.begin(number);
      try {
        watchdog.end(run.blocked == null ? decideWithObligations(evaluator) : Anomaly.find(run, evaluator));
      } catch (Watchdog.OutOfTime | OutOfMemoryError limit) {
        Result reached = unverified == null ? Result.cut(furthest) : unverified;
        watchdog.end(reached.endedBy(limit instanceof OutOfMemoryError ? "OutOfMemoryError" : "OutOfTime"));
        return;
      }
    }
  }

  /** Obligations make the search more expensive, so they are only enforced if the first witness does not meet them. */
  private Result decideWithObligations(Evaluator evaluator) {
    Result result = decide(evaluator);
    if (obligations.isEmpty() || result.witness == null) return result;
    Obligations tracked = new Obligations(this, run);
    boolean areMet = tracked.follow(result.witness, result.witness.best);
    if (run.continues)
      for (Search.Node end : result.witness.ends) tracked.follow(result.witness, end);
    unverified = result.withPending(tracked);
    // The next segment also needs the other paths to each final state, because they may have fewer obligations.
    if (areMet && !(run.continues && tracked.areEnforced())) return unverified;
    if (result.witness.evaluator.mode != Mode.FIXED_ORDER && tracked.cannotBeMet(result.witness))
      return result.endedBy("exhausted").withViolation(tracked);
    run.enforced = tracked;
    run.everyOrder = false;
    result = decide(evaluator);
    return result.witness != null ? result.withPending(tracked) : result.withViolation(tracked);
  }

  /** Other choices than TLC's own are only tried if these do not match. */
  private Result decide(Evaluator evaluator) {
    if (!mayChoose) return search(evaluator);
    if (run.starts.length > 0
        && Choice.hasFixedOrder(Choice.findIn(((TupleValue) run.starts[0]).elems, variables.length)))
      return search(new Evaluator(this, properties, Mode.FIXED_ORDER));
    largestOrder = 0;
    Result result = search(evaluator.withFirstChoices());
    if ((result.witness != null && !run.continues) || evaluator.withFirstChoices().isComplete()) return result;
    boolean hasTooManyOrders = largestOrder > Evaluator.MOST_ORDERED;
    if (result.isRefutation && largestOrder > 0 && !run.everyOrder && run.enforced == null) {
      Search shown = furthest;
      try {
        if (search(new Evaluator(this, properties, Mode.ABSTRACT)).isRefutation) return result;
      } finally {
        // Unknown values cannot be reported.
        furthest = shown;
      }
    }
    return search(hasTooManyOrders ? new Evaluator(this, properties, Mode.FIXED_ORDER) : evaluator);
  }

  private Result search(Evaluator evaluator) {
    Search first = new Search(run, evaluator, new Candidates(run, this, 0, null));
    boolean hasAlternatives = !run.continues && !run.everyOrder && (hasSilent || !run.hasOneOrder());
    if (mayChoose && evaluator.mode == Mode.EXACT && !run.continues && !run.everyOrder
        && first.advance(firstPassBudget) == Status.OPEN && choices.haveMattered) {
      // States that differ only in their choices coincide in this relaxation, and its refutation is valid.
      Result relaxed = search(new Evaluator(this, properties, Mode.RELAXED));
      if (relaxed.isRefutation) return relaxed;
    }
    if (first.advance(hasAlternatives ? firstPassBudget : Long.MAX_VALUE) != Status.OPEN) {
      try {
        // Coverage also reports the branches that other matching states could take.
        if (marks.length > 0 && !hasAlternatives) first.visitRest(MOST_FOR_COVERAGE);
      } catch (Watchdog.OutOfTime | OutOfMemoryError limit) {
        // The result remains valid.
      }
      return Result.of(first, first);
    }

    if (run.reduces && !hasSilent && run.enforced == null) {
      // Undoing an event would inspect unknown values.
      Search eager =
          evaluator.mode == Mode.ABSTRACT ? null : new EagerEvents(run, evaluator).decide(first.best.cut.events);
      if (eager != null) return Result.of(eager, eager);
      Partition partition = new Partition(run, evaluator.withoutProperties());
      if (partition.search()) {
        Search guided = new Search(run, evaluator, new Candidates(run, this, 0, null));
        if (partition.refuted != null) {
          reductions.add(Candidates.PARTITIONING);
          try {
            partition.refuted.catchUp();
            guided.guide = partition.order();
            guided.advance(Portfolio.TRIAL);
          } catch (Watchdog.OutOfTime | OutOfMemoryError limit) {
            // The refutation remains valid.
            guided = first;
          }
          return Result.of(partition.refuted.decisive(), guided);
        }
        guided.guide = partition.order();
        if (guided.advance(firstPassBudget) != Status.OPEN) return Result.of(guided, guided);
      }
    }

    Portfolio portfolio = new Portfolio(run, evaluator);
    if (portfolio.advance(Long.MAX_VALUE) == Status.WITNESS) return Result.of(portfolio.leader, portfolio.leader);
    Search shown = portfolio.leader;
    try {
      shown = portfolio.longest();
    } catch (Watchdog.OutOfTime | OutOfMemoryError limit) {
      // The refutation remains valid.
    }
    return Result.of(
        portfolio.decisive(), shown.best == null || shown.best.cut.events >= first.best.cut.events ? shown : first);
  }

  /** Called before each move. Ends the search if a limit has been reached. */
  void watch(Search search) {
    boolean isWhole = search.run == run && search.best != null && !search.repeatsDetached;
    if (isWhole && (furthest == null || search.best.cut.events > furthest.best.cut.events)) furthest = search;
    watchdog.move(furthest == null ? 0 : furthest.best.cut.events);
  }
}
