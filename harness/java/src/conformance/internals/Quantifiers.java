package conformance.internals;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.impl.ToolCopy;
import tlc2.tool.impl.ToolCopy.Exists;
import tlc2.util.Context;
import tlc2.value.impl.Conf_BigRange;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;

/**
 * Enumerates the existential quantifiers of one evaluation of an action or the initial predicate. If there are many
 * choices, it skips those that cannot lead to the logged state. See "Large choices" in docs/maintainers/search.md.
 */
final class Quantifiers implements ToolCopy.Enumerator {

  enum Goal {
    /** All states that match. */
    MATCHING,
    /** The states that the logged picks lead to. */
    PICKED,
    /** One state that differs little from the log. */
    CLOSEST,
  }

  private static final String UNLISTED = "TLC cannot list this set, and the trace does not determine the value of ";
  private static final int SOME_VALUES = 16;
  private static final int FORMULAS_PER_TEST = 10;
  private static final long SLOW_NANOSECONDS = 1_000_000_000;
  private static final int MOST_FOR_CLOSEST = 20_000;

  private final Spec spec;
  /** Null if all states are needed. */
  private final LoggedState logged;
  private final Goal goal;
  /** May be null. */
  private final NarrowingCosts costs;
  private final boolean narrowsFromStart;
  /** The time of the first choice. Most evaluations have none, and need not read the clock. */
  private long startTime;
  /** The number of values that were tried or tested. */
  private long values;
  /** The choice for which the most values were tried. Another thread reads it. */
  private volatile Binding busiest;
  /** The largest number of combinations of nested choices that were narrowed, or 0 if none was. */
  double narrowedCombinations;
  private double combinations = 1;
  /** Whether a value of a large set has led to many further choices. */
  private boolean hasCostlyValue;
  /** The observer whose limits apply, or null. */
  Observer observer;

  Quantifiers(Spec spec, LoggedState logged, Goal goal) {
    this.spec = spec;
    this.logged = logged;
    this.goal = goal;
    costs = logged == null || goal != Goal.MATCHING ? null : logged.costs;
    narrowsFromStart = costs != null && costs.narrowsFromStart();
  }

  /** Called after the evaluation. */
  void recordCosts() {
    if (costs != null) costs.record(narrowsFromStart, values);
  }

  /** Returns the choice that takes most of the time, or null if the choices have been few. */
  SlowChoice slowChoice() {
    Binding choice = busiest;
    boolean isSlow = System.nanoTime() - startTime > SLOW_NANOSECONDS;
    if (choice == null || values < (isSlow ? SOME_VALUES : Thresholds.quantifierValues)) return null;
    List<String> unlogged = logged == null ? null : logged.openVariables();
    return new SlowChoice(choice.subject(), choice.domain, choice.size, choice.exists.to == null, unlogged);
  }

  @Override
  public boolean enumerate(Exists exists) {
    List<Binding> bindings = new ArrayList<>(1);
    ExprNode[] domains = exists.node.getBdedQuantBounds();
    double size = 1;
    boolean isListed = true;
    for (int group = 0; group < domains.length; group++) {
      if (exists.node.isBdedQuantATuple()[group]) return false;
      Value set = exists.valueOf(domains[group]);
      isListed &=
        set instanceof SetEnumValue ||
        set instanceof IntervalValue ||
        (set instanceof Conf_BigRange && Double.isFinite(Sets.sizeOf(set)));
      // As in TLC, the first symbol changes fastest.
      for (FormalParamNode symbol : exists.node.getBdedQuantSymbolLists()[group]) {
        bindings.add(0, new Binding(exists, symbol, domains[group], set, bindings.isEmpty() ? null : bindings.get(0)));
        size *= bindings.get(0).size;
      }
    }
    if (logged != null && size >= smallestNarrowed()) return narrow(bindings.get(0), size);
    if (isListed) {
      bindings.get(0).takeAll(exists.context);
    } else {
      for (Binding binding : bindings) binding.count(binding.size);
    }
    return isListed;
  }

  /** TLC passes on only the message of an exception, so the symbol and the location are found in its text. */
  static String unlistedMessage(SymbolNode symbol, SemanticNode domain) {
    String advice = symbol instanceof FormalParamNode ? "Pass it to the action and log the argument" : "Log all of it";
    return UNLISTED + symbol.getName() + ". " + advice + ", or make the set smaller\n" + domain.getLocation();
  }

  /** Returns the symbol of an `unlistedMessage`, or null for any other message. */
  static String unlistedSymbol(String message) {
    Matcher matcher = Pattern.compile(Pattern.quote(UNLISTED) + "(\\w+)").matcher(message);
    return matcher.find() ? matcher.group(1) : null;
  }

  /** Narrowing costs more than it saves if there are few values. */
  private int smallestNarrowed() {
    if (goal == Goal.CLOSEST || narrowsFromStart || values >= Thresholds.quantifierValues) return 2;
    return goal == Goal.PICKED ? SOME_VALUES : Thresholds.splitSetSize;
  }

  private boolean narrow(Binding outermost, double size) {
    double outer = combinations;
    narrowedCombinations = Math.max(narrowedCombinations, (combinations *= size));
    boolean isDone = outermost.narrow(outermost.exists.context);
    combinations = outer;
    return isDone;
  }

  /** A bound symbol, while its quantifier is being evaluated. */
  private final class Binding implements PickSearch.Body {

    final Exists exists;
    final FormalParamNode symbol;
    /** The set in the text of the spec. */
    final SemanticNode domain;
    final double size;
    private final Value set;
    /** The next symbol of the same quantifier, or null. */
    private final Binding inner;
    private Context context;
    private double tried;
    /** The number of the first state that has not been compared with the log. */
    private int nextState;
    private boolean hasMatch;
    /** Whether an inner symbol may have infinitely many values. */
    private boolean hasFailed;
    private boolean hasOpenQuantifier;

    Binding(Exists exists, FormalParamNode symbol, ExprNode domain, Value set, Binding inner) {
      this.exists = exists;
      this.symbol = symbol;
      this.domain = exists.set == null ? domain : exists.set;
      this.set = set;
      this.inner = inner;
      size = Sets.sizeOf(set);
      nextState = exists.states.size();
    }

    /** Returns the name in the spec whose value is chosen. */
    SymbolNode subject() {
      return exists.variable == null ? symbol : exists.variable;
    }

    void count(double more) {
      if (busiest == null) startTime = System.nanoTime();
      tried += more;
      values += (long) Math.min(more, Thresholds.quantifierValues);
      if (busiest != this && (busiest == null || tried > busiest.tried)) busiest = this;
    }

    void takeAll(Context outer) {
      ValueEnumeration elements = ((Enumerable) set).elements();
      for (Value element; (element = elements.nextElement()) != null; ) {
        if (hasEnough()) return;
        count(1);
        if (inner == null) exists.take(outer.cons(symbol, element));
        else inner.takeAll(outer.cons(symbol, element));
        // Each further value could repeat the search of a large set.
        if (narrowedCombinations > 0 && !needsMore()) return;
      }
    }

    /** Returns false if TLC has to enumerate a quantifier of the initial predicate, which ends in its error. */
    boolean narrow(Context outer) {
      if (hasEnough()) return true;
      context = outer;
      PickSearch search = new PickSearch(set, this);
      List<Value> picks = goal == Goal.PICKED ? Sets.knownMembers(set, logged.picks) : null;
      // Only the last of several choices with the same name is logged, so a small set need not have a pick.
      if (goal == Goal.MATCHING || (picks != null && picks.isEmpty() && size < Thresholds.splitSetSize)) {
        boolean isDone = search.takeMatching();
        if (!isDone && exists.to != null) throw new IllegalStateException(unlistedMessage(subject(), domain));
        return isDone && !hasFailed;
      }
      if (picks != null) search.takeAmong(picks);
      else if (needsMore()) search.takeClosest();
      return true;
    }

    @Override
    public int test(Pick pick) {
      count(1);
      if (observer != null) observer.spend(FORMULAS_PER_TEST);
      Context scope = context.cons(symbol, pick);
      for (Binding other = inner; other != null; other = other.inner) {
        scope = scope.cons(other.symbol, Pick.whole(null));
      }
      PickTool tool = spec.pickTool();
      Formula body = tool.formulaOf(exists.node.getArgs()[0], scope, exists.from, exists.to);
      Mismatch mismatch = new Mismatch(tool, logged, goal == Goal.CLOSEST);
      int result = mismatch.of(body);
      hasOpenQuantifier |= mismatch.hasOpenQuantifier;
      // Following the assignments repeats the test, which only pays if it saves listing a large range.
      boolean isLargeProbe = pick.probed >= 0 && Sets.sizeOf(pick.ranges[pick.probed]) >= Thresholds.splitSetSize;
      boolean mayFollow = result == Mismatch.OPEN && isLargeProbe && goal != Goal.CLOSEST && exists.to != null;
      return mayFollow ? mismatch.ofEachNextState(body, exists.from, exists.to) : result;
    }

    /** In the initial predicate, TLC does not compare a state with the log, so it would reject nothing. */
    @Override
    public boolean isCheap() {
      return (
        exists.to != null && size >= Thresholds.splitSetSize && inner == null && !hasOpenQuantifier && !hasCostlyValue
      );
    }

    @Override
    public boolean take(Value element) {
      count(1);
      long before = values;
      if (inner == null) exists.take(context.cons(symbol, element));
      else hasFailed = !inner.narrow(context.cons(symbol, element));
      hasCostlyValue |= isCheap() && values - before > SOME_VALUES;
      return !hasFailed && needsMore();
    }

    private boolean hasEnough() {
      return (
        goal == Goal.MATCHING && logged != null && logged.limit != null && logged.limit.omitsRest(exists.states.size())
      );
    }

    /** Once a complete logged state has been found, other values could only lead to it again. */
    private boolean needsMore() {
      if (goal == Goal.CLOSEST) return exists.states.size() == 0 && values < MOST_FOR_CLOSEST;
      if (!logged.isComplete()) return !hasEnough();
      while (!hasMatch && nextState < exists.states.size()) {
        hasMatch = logged.matches(exists.states.elementAt(nextState++));
      }
      return !hasMatch;
    }
  }
}
