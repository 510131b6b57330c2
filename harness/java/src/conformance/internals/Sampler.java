package conformance.internals;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.st.Location;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.util.FP64;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.SetDiffValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Computes initial states and successors for a simulation. Where `\E n \in S` or `x' \in S` chooses from a large set,
 * TLC receives a few elements of S in its place. "Sampled choices" in simulation/README.md explains why that is sound.
 * A thread needs its own sampler.
 */
public final class Sampler extends BranchObserver {

  /** The number of random values for the first of several nested choices, the second, and so on. */
  private static final int[] SAMPLE_SIZES = { 8, 5, 4, 3, 2, 2, 1 };
  /** A filter may reject most of the values that are drawn. */
  private static final int DRAWS_PER_VALUE = 10;

  private final Spec spec;
  private final UniqueString exists = UniqueString.uniqueStringOf("$BoundedExists");
  private final UniqueString in = UniqueString.uniqueStringOf("\\in");
  private final UniqueString unused = UniqueString.uniqueStringOf("Conf_Unused");
  private final Map<SemanticNode, List<BigInteger>> integersByFormula = new IdentityHashMap<>();
  private final Assignments ofInit, ofActions;
  private Evaluation current;
  /** The set that TLC evaluates next, if it is the set of `pending`, and otherwise null. */
  private SemanticNode pendingSet;
  private OpApplNode pending;
  private int pendingGroup;
  /** The formula that is being evaluated, if it is that set or a set from which it is built, and its context. */
  private OpApplNode whole;
  private Context contextOfWhole;
  /** The number of sampled choices that have led to the current formula. */
  private int depth;
  private final Runnable resetDepth = () -> depth = 0;

  /** The result of an evaluation. Most evaluations sample nothing, so its collections are created on demand. */
  public static final class Evaluation {

    public List<SpecState> states;
    /** The choices that were sampled, as `EncodedChoice` in sampledChoices.ts. If there are any, states may be missing. */
    public Set<List<Object>> choices = Set.of();
    private Map<Integer, List<Value>> samples;
    /** For the body of each sampled quantifier, its sampled symbols. Those of a tuple share a list. */
    private Map<SemanticNode, Set<List<FormalParamNode>>> sampledSymbols;
    private List<OpApplNode> sampledAssignments;
    /** The locations of the expressions that an error has left, one on each line, outermost first. */
    private String errorLocations = "";
    /** The values that were most recently tried for each level of nested choices. */
    private Map<Integer, List<Value>> latestValues = Map.of();
    private final Sampling sampling;
    private final LargeSets sets;
    private final boolean isInitial;
    private SemanticNode root;
    private StateVec found;
    /** Null until a set is sampled. */
    private Random random;
    private List<BigInteger> inState;

    private Evaluation(Sampling sampling, boolean isInitial) {
      this.sampling = sampling;
      this.isInitial = isInitial;
      sets = new LargeSets(sampling.threshold);
    }

    private void beginSampling() {
      random = new Random(sampling.seed);
      choices = new LinkedHashSet<>();
      samples = new HashMap<>();
      sampledSymbols = new IdentityHashMap<>();
      sampledAssignments = new ArrayList<>();
      latestValues = new TreeMap<>();
    }

    /** Returns the sampled values that have led to a state, in the order of their choices. */
    public List<Value> samplesOf(int state) {
      return random == null ? List.of() : samples.getOrDefault(state, List.of());
    }

    private void addSamples(int state, List<Value> outer) {
      samples.computeIfAbsent(state, any -> new ArrayList<>()).addAll(0, outer);
    }
  }

  public Sampler(Spec spec, int[] plan) {
    super(spec, plan);
    this.spec = spec;
    ofInit = new Assignments(spec, true);
    ofActions = new Assignments(spec, false);
  }

  public Evaluation initialStates(Sampling sampling) {
    return evaluate(null, null, sampling);
  }

  public Evaluation successors(String name, SpecState from, Sampling sampling) {
    return evaluate(name, from, sampling);
  }

  private Evaluation evaluate(String name, SpecState from, Sampling sampling) {
    Evaluation evaluation = begin(sampling, from == null);
    try {
      evaluation.states =
        from == null ? spec.initialStatesWith(IntValue.gen(1), this) : spec.successors(name, from, null, this);
      return evaluation;
    } catch (Failure failure) {
      locate(failure, evaluation, from);
      throw failure;
    }
  }

  private Evaluation begin(Sampling sampling, boolean isInitial) {
    pendingSet = null;
    whole = null;
    depth = 0;
    return (current = new Evaluation(sampling, isInitial));
  }

  /** The usual way to locate an error is to evaluate Next again, which would fail at the first large set. */
  private void locate(Failure failure, Evaluation failed, SpecState from) {
    if (!failed.choices.isEmpty()) failure.locations = failed.errorLocations;
    // The instances of a disjunct are listed in a state without values.
    if (from == null || spec.variables.length == 0 || from.tlc.lookup(spec.variables[0]) == null) return;
    // The module has only a copy of some disjuncts, so the spec's own Next tells where their errors are.
    List<Value> tried = new ArrayList<>();
    failed.latestValues.values().forEach(tried::addAll);
    Evaluation ofNext = begin(new Sampling(0, 0, failed.sampling.threshold, tried, false), false);
    Evaluation located = failed;
    try {
      spec.successors("Conf_SpecNext", from, null, this);
    } catch (Failure again) {
      if (again.description().equals(failure.description())) located = ofNext;
    }
    if (!failed.choices.isEmpty() || !ofNext.choices.isEmpty()) failure.locations = located.errorLocations;
  }

  @Override
  protected Runnable prepare(SemanticNode node, Context context, TLCState assigned, Object out) {
    if (current.root == null) {
      current.root = node;
      current.found = (StateVec) out;
    }
    pendingSet = null;
    // The states of the parts of a composed action go elsewhere, also if it is the operand of ENABLED.
    if (out != current.found) return null;
    UniqueString operator = node instanceof OpApplNode ? ((OpApplNode) node).getOperator().getName() : null;
    UniqueString variable =
      operator == in ? assignments().targetOf(((OpApplNode) node).getArgs()[0], context, assigned) : null;
    boolean mayChoose = operator == exists || variable != null;
    boolean isSampledBody = current.random != null && current.sampledSymbols.containsKey(node);
    if (!mayChoose && !isSampledBody) return null;
    if (mayChoose) expectSet((OpApplNode) node, 0);
    if (depth == 0 && variable == null && !isSampledBody) return resetDepth;
    int outerDepth = depth,
      first = current.found.size();
    return () -> {
      depth = outerDepth;
      if (variable != null && current.random != null && current.sampledAssignments.contains(node)) {
        recordVariable(variable, first);
      }
      if (isSampledBody) recordSymbols(node, context, first);
    };
  }

  private void expectSet(OpApplNode choice, int group) {
    pending = choice;
    pendingGroup = group;
    if (choice.getOperator().getName() == in) pendingSet = group == 0 ? choice.getArgs()[1] : null;
    else pendingSet = group < choice.getBdedQuantBounds().length ? choice.getBdedQuantBounds()[group] : null;
  }

  private Assignments assignments() {
    return current.isInitial ? ofInit : ofActions;
  }

  @Override
  public Value eval(SemanticNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    try {
      if (node == pendingSet) return evalSet(node, context, from, to, control, costs);
      if (whole != null) return evalPart(node, isOperandOfWhole(node), context, from, to, control, costs);
      return super.eval(node, context, from, to, control, costs);
    } catch (RuntimeException error) {
      current.errorLocations = node.getLocation() + "\n" + current.errorLocations;
      throw error;
    }
  }

  /** Evaluates the set of a choice, and returns the elements that TLC is to try. */
  private Value evalSet(SemanticNode node, Context context, TLCState from, TLCState to, int control, CostModel costs) {
    OpApplNode choice = pending;
    int group = pendingGroup;
    boolean isUnused = node instanceof OpApplNode && ((OpApplNode) node).getOperator().getName() == unused;
    pendingSet = null;
    Value set = evalPart(isUnused ? ((OpApplNode) node).getArgs()[0] : node, true, context, from, to, control, costs);
    TLCState assigned = current.isInitial ? from : to;
    if (current.sets.isLarge(set) && assignments().mayAssign(choice, context, assigned)) {
      set = sample(set, choice, group, from);
      // One element proves that the set of an unused pick is not empty, so nothing is missing then.
      if (!isUnused || set.size() == 0) addChoice(choice, group, node.getLocation(), context, assigned);
    }
    if (isUnused && set instanceof Enumerable) {
      set = ((Enumerable) set).elements().nextElement() == null ? SetEnumValue.EmptySet : new IntervalValue(0, 0);
    }
    expectSet(choice, group + 1);
    return set;
  }

  /** TLC lists an interval in order to filter it or to combine it with a set, so it receives an equal symbolic set. */
  private Value evalPart(
    SemanticNode node,
    boolean isSet,
    Context context,
    TLCState from,
    TLCState to,
    int control,
    CostModel costs
  ) {
    OpApplNode outer = whole;
    Context outerContext = contextOfWhole;
    whole = isSet && node instanceof OpApplNode ? (OpApplNode) node : null;
    contextOfWhole = context;
    Value value = super.eval(node, context, from, to, control, costs);
    whole = outer;
    contextOfWhole = outerContext;
    boolean isLarge = isSet && outer != null && value instanceof IntervalValue && current.sets.isLarge(value);
    return isLarge ? new SetDiffValue(value, SetEnumValue.EmptySet) : value;
  }

  private boolean isOperandOfWhole(SemanticNode node) {
    String operator = whole.getOperator().getName().toString();
    if (operator.equals("\\") || operator.equals("\\union") || operator.equals("\\intersect")) return true;
    if (operator.equals("$SubsetOf")) return node == whole.getBdedQuantBounds()[0];
    Object meaning = lookup(whole.getOperator(), contextOfWhole, false);
    return meaning instanceof OpDefNode && node == ((OpDefNode) meaning).getBody();
  }

  private Value sample(Value set, OpApplNode choice, int group, TLCState state) {
    if (current.random == null) current.beginSampling();
    Sampling sampling = current.sampling;
    Map<Long, Value> elements = new LinkedHashMap<>();
    for (Value value : sampling.suggested) {
      if (LargeSets.isKnownMember(value, set)) elements.put(value.fingerPrint(FP64.New()), value);
    }
    current.errorLocations = "";
    boolean isOneValue = choice.getOperator().getName() == in || choice.isBdedQuantATuple()[group];
    int symbols = isOneValue ? 1 : choice.getBdedQuantSymbolLists()[group].length;
    depth += symbols;
    if (sampling.addsRandomValues) {
      // The symbols of a group share their values, and a guard may require them to differ.
      int count = Math.max(SAMPLE_SIZES[Math.min(depth, SAMPLE_SIZES.length) - 1], Math.min(symbols, 3));
      int size = elements.size() + count;
      RandomIntegers integers = randomIntegers(state);
      for (int draws = 0; draws < DRAWS_PER_VALUE * count && elements.size() < size; draws++) {
        Value element = current.sets.draw(set, integers);
        if (element != null) elements.putIfAbsent(element.fingerPrint(FP64.New()), element);
      }
    }
    current.latestValues.put(depth, new ArrayList<>(elements.values()));
    // TLC only enumerates this set, so its elements need not be sorted, or even comparable.
    return new SetEnumValue(elements.values().toArray(new Value[0]), true);
  }

  private RandomIntegers randomIntegers(TLCState state) {
    // In the initial predicate, ever more variables have a value.
    if (current.inState == null || current.isInitial) current.inState = KnownIntegers.inState(spec, state);
    List<BigInteger> inSpec = integersByFormula.computeIfAbsent(current.root, root ->
      KnownIntegers.inFormula(spec, root)
    );
    return new RandomIntegers(current.random, current.sampling.behaviourSeed, current.inState, inSpec);
  }

  private void addChoice(OpApplNode choice, int group, Location at, Context context, TLCState assigned) {
    List<String> names = new ArrayList<>();
    if (choice.getOperator().getName() == in) {
      names.add(assignments().targetOf(choice.getArgs()[0], context, assigned).toString());
      if (!current.sampledAssignments.contains(choice)) current.sampledAssignments.add(choice);
    } else {
      List<FormalParamNode> symbols = List.of(choice.getBdedQuantSymbolLists()[group]);
      Set<List<FormalParamNode>> sampled = current.sampledSymbols.computeIfAbsent(choice.getArgs()[0], body ->
        new LinkedHashSet<>()
      );
      for (FormalParamNode symbol : symbols) {
        names.add(symbol.getName().toString());
        sampled.add(choice.isBdedQuantATuple()[group] ? symbols : List.of(symbol));
      }
    }
    for (String name : names) {
      current.choices.add(List.of(name, at.source(), at.beginLine(), at.beginColumn(), at.endLine(), at.endColumn()));
    }
  }

  /** Attributes the values of a quantifier's sampled symbols to the states from `first` on. */
  private void recordSymbols(SemanticNode body, Context context, int first) {
    List<Value> values = new ArrayList<>();
    for (List<FormalParamNode> symbols : current.sampledSymbols.get(body)) {
      Value[] parts = symbols
        .stream()
        .map(context::lookup)
        .toArray(Value[]::new);
      values.add(parts.length == 1 ? parts[0] : new TupleValue(parts));
    }
    for (int state = first; state < current.found.size(); state++) current.addSamples(state, values);
  }

  private void recordVariable(UniqueString variable, int first) {
    for (int state = first; state < current.found.size(); state++) {
      current.addSamples(state, List.of((Value) current.found.elementAt(state).lookup(variable)));
    }
  }
}
