package conformance.internals;

import conformance.internals.ChoiceHook.Kind;
import conformance.internals.FoldAnalysis.Recursion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tla2sany.explorer.ExploreNode;
import tla2sany.explorer.ExplorerVisitor;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.OpValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Finds the expressions of the spec that can expose TLC's order of logged names, and gives each a ChoiceHook. */
final class ChoiceSites {

  /** TLC overrides the operators of these modules, so their definitions are never evaluated. */
  private static final Set<String> STANDARD_MODULES = Set.of("Sequences", "FiniteSets", "Bags", "TLC");
  private static final Set<String> FOLD_MODULES = Set.of("Folds", "FiniteSetsExt", "Functions", "BagsExt");
  private static final Set<String> PRINTERS = Set.of("Assert", "Print", "PrintT");
  /** The operators with which a generated spec marks what its own language leaves open. */
  private static final Map<String, Kind> MARKERS = Map.of(
    "Conformance_OpenResult",
    Kind.OPEN_RESULT,
    "Conformance_OpenElement",
    Kind.OPEN_ELEMENT,
    "Conformance_Constant",
    Kind.CONSTANT
  );
  private static final int ACTION_LEVEL = 2;

  final Choices choices;
  private final Tool tool;
  /** The names in the cfg, and the strings in the spec. */
  private final Set<String> ownNames;
  /** TLC numbers the strings that constant definitions compute after `lastLiteral` and before `firstLogged`. */
  private int lastLiteral;
  private final int firstLogged = UniqueString.uniqueStringOf("Conf_FirstLogged").getTok();
  private final Map<OpApplNode, Kind> sites = new LinkedHashMap<>();
  private final Map<SemanticNode, OpApplNode> originals = new HashMap<>();
  private final Map<SemanticNode, List<SemanticNode>> uses = new HashMap<>();
  /** The recursive definitions, by each of their parameters. */
  final Map<SemanticNode, Recursion> recursions = new HashMap<>();
  /** For each bound variable, whether an action chooses it. */
  final Map<SemanticNode, Boolean> boundVariables = new HashMap<>();
  /** The literals of the spec, by their text. A marked call is named by one, which survives the copying of the call. */
  final Map<String, SemanticNode> literals = new HashMap<>();

  /** TLC must not have seen any event yet. `assigned` are the definitions that the cfg replaces by values. */
  ChoiceSites(Tool tool, Choices choices, List<String> cfgNames, List<String> assigned) {
    this.tool = tool;
    this.choices = choices;
    ownNames = new HashSet<>(cfgNames);
    List<OpApplNode> applications = new ArrayList<>();
    List<OpDefNode> constants = new ArrayList<>();
    for (SemanticNode node : reachableFrom(tool.getSpecProcessor().getRootModule())) {
      if (node instanceof OpDefNode) noteRecursion((OpDefNode) node);
      if (node instanceof StringNode) {
        lastLiteral = Math.max(lastLiteral, ((StringNode) node).getRep().getTok());
        if (isFromSpec(node) && !moduleOf(node).equals("Conf_Check")) {
          literals.putIfAbsent(((StringNode) node).getRep().toString(), node);
        }
      } else if (node instanceof OpApplNode && isFromSpec(node)) {
        applications.add((OpApplNode) node);
      } else if (node instanceof OpDefNode && ((OpDefNode) node).getBody() != null && cachedValue(node) != null) {
        constants.add((OpDefNode) node);
      }
    }
    ownNames.addAll(literals.keySet());
    for (OpApplNode node : applications) noteBoundVariables(node);
    findSites(applications);
    List<OpDefNode> choosing = choosingConstants(constants, assigned);
    try {
      for (Map.Entry<OpApplNode, Kind> site : sites.entrySet()) {
        originals.put(site.getKey(), ChoiceHook.install(site.getKey(), site.getValue(), this, tool.getId()));
      }
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException("this build of TLC represents expressions in an unknown way", error);
    }
    for (OpDefNode constant : choosing) if (makesOpenChoice(constant)) constant.setToolObject(tool.getId(), null);
    for (OpDefNode constant : constants) {
      if (sites.get(constant.getBody()) == Kind.CONSTANT && cachedValue(constant) != null) {
        constant.setToolObject(tool.getId(), ChoiceHook.plainValueOf(constant.getBody(), tool));
      }
    }
  }

  boolean hasLoggedName(Value value) {
    for (String name : Cells.namesIn(value)) {
      if (ownNames.contains(name)) continue;
      int token = UniqueString.uniqueStringOf(name).getTok();
      if (token <= lastLiteral || token > firstLogged) return true;
    }
    return false;
  }

  boolean isReadBeforeEvents(String name) {
    return UniqueString.uniqueStringOf(name).getTok() < firstLogged;
  }

  /** Whether the order of the cells may depend on logged names. */
  boolean hasOpenOrder(Cells cells) {
    for (int i = 0; cells != null && cells.keys.length > 1 && i < cells.keys.length; i++) {
      if (hasLoggedName(cells.keys[i])) {
        return true;
      }
    }
    return false;
  }

  private void findSites(List<OpApplNode> applications) {
    Set<SemanticNode> printed = new HashSet<>();
    for (OpApplNode node : applications) {
      if (PRINTERS.contains(nameOf(node)) && node.getArgs().length > (nameOf(node).equals("Assert") ? 1 : 0)) {
        printed.addAll(reachableFrom(node.getArgs()[nameOf(node).equals("Assert") ? 1 : 0]));
      }
    }
    for (OpApplNode node : applications) {
      String name = nameOf(node),
        module = definitionOf(node) == null ? "" : moduleOf(definitionOf(node).getBody());
      if (MARKERS.containsKey(name)) {
        sites.put(node, MARKERS.get(name));
      } else if (name.equals("$BoundedChoose") && !boundNameOf(node).startsWith("Conf_Monitor")) {
        sites.put(node, Kind.CHOOSE);
      } else if (name.equals("SetToSeq") && module.equals("SequencesExt")) {
        sites.put(node, Kind.SET_TO_SEQ);
      } else if (name.equals("ToString") && module.equals("TLC") && !printed.contains(node)) {
        sites.put(node, Kind.TO_STRING);
      } else if (name.contains("Fold") && FOLD_MODULES.contains(module) && isOverridden(definitionOf(node))) {
        sites.put(node, Kind.JAVA_FOLD);
      } else if (name.equals("SortSeq") && module.equals("TLC") && sites.get(node.getArgs()[0]) == Kind.SET_TO_SEQ) {
        sites.put(node, Kind.SORT);
      }
    }
    for (OpApplNode node : applications) {
      if (!sites.containsKey(node) && recursionSetOf(node) != null && isChoiceCall(node)) {
        sites.put(node, Kind.NEXT_ELEMENT);
      }
    }
  }

  private boolean isChoiceCall(OpApplNode node) {
    OpDefNode callee = definitionOf(node);
    if (callee != null) return sites.get(callee.getBody()) == Kind.CHOOSE;
    // In a recursive operator, the parameter might be an action, which a hook cannot evaluate.
    return (
      node.getOperator() instanceof FormalParamNode &&
      !(recursions.get(recursionSetOf(node)).symbol instanceof OpDefNode)
    );
  }

  private void noteBoundVariables(OpApplNode node) {
    if (node.getBdedQuantSymbolLists() == null) return;
    boolean isBranch = nameOf(node).equals("$BoundedExists") && node.getLevel() == ACTION_LEVEL;
    for (FormalParamNode[] symbols : node.getBdedQuantSymbolLists()) {
      for (FormalParamNode symbol : symbols) boundVariables.put(symbol, isBranch);
    }
  }

  private void noteRecursion(OpDefNode definition) {
    Recursion recursion = null;
    OpApplNode body = definition.getBody() instanceof OpApplNode ? (OpApplNode) definition.getBody() : null;
    if (body != null && nameOf(body).equals("$RecursiveFcnSpec") && body.getBdedQuantSymbolLists().length == 1) {
      recursion = new Recursion(
        body.getUnbdedQuantSymbols()[0],
        List.of(body.getBdedQuantSymbolLists()[0]),
        body.getArgs()[0]
      );
    } else if (definition.getInRecursive() && definition.getSource() == definition) {
      recursion = new Recursion(definition, List.of(definition.getParams()), definition.getBody());
    }
    if (recursion != null) {
      for (FormalParamNode parameter : recursion.parameters) recursions.put(parameter, recursion);
    }
  }

  /** Returns the domain of a CHOOSE, or the only argument of a call. Null for other nodes. */
  static ExprOrOpArgNode setOf(OpApplNode node) {
    if (nameOf(node).equals("$BoundedChoose")) return node.getBdedQuantBounds()[0];
    return node.getArgs().length == 1 ? node.getArgs()[0] : null;
  }

  /** Returns the parameter of a recursive definition from which a node chooses, or null. */
  FormalParamNode recursionSetOf(OpApplNode node) {
    SemanticNode set = setOf(node) instanceof OpApplNode ? ((OpApplNode) setOf(node)).getOperator() : null;
    return recursions.containsKey(set) && ((FormalParamNode) set).getArity() == 0 ? (FormalParamNode) set : null;
  }

  /** Returns a node as it was before it got a hook. */
  OpApplNode originalOf(OpApplNode node) {
    return originals.getOrDefault(node, node);
  }

  /** Returns all nodes on which a node depends, also through hooks. */
  List<SemanticNode> usedBy(SemanticNode root) {
    if (uses.containsKey(root)) return uses.get(root);
    List<SemanticNode> nodes = reachableFrom(root);
    Set<SemanticNode> seen = new HashSet<>(nodes);
    for (int i = 0; i < nodes.size(); i++) {
      if (originals.containsKey(nodes.get(i))) {
        for (SemanticNode node : reachableFrom(originals.get(nodes.get(i)).getOperator())) {
          if (seen.add(node)) nodes.add(node);
        }
      }
    }
    uses.put(root, nodes);
    return nodes;
  }

  /** Whether the cfg replaces a definition by another. */
  boolean isReplaced(OpDefNode definition) {
    return (
      definition.getToolObject(tool.getId()) instanceof OpDefNode ||
      (definition.getBody() != null &&
        definition.getSource().getBody().getToolObject(tool.getId()) instanceof OpDefNode)
    );
  }

  /** An operator that is a parameter may be a CHOOSE. */
  private boolean mayChoose(SemanticNode root) {
    for (SemanticNode node : reachableFrom(root)) {
      if (sites.containsKey(node) || (node instanceof FormalParamNode && ((FormalParamNode) node).getArity() > 0)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the definitions that TLC has evaluated in advance, and that may choose among the constants of a trace. */
  private List<OpDefNode> choosingConstants(List<OpDefNode> constants, List<String> assigned) {
    boolean hasLoggedConstant = false;
    for (OpDefNode constant : constants) {
      hasLoggedConstant |= constant.getName().toString().matches("Conf_c\\d+") && hasLoggedName(cachedValue(constant));
    }
    List<OpDefNode> choosing = new ArrayList<>();
    for (OpDefNode constant : constants) {
      boolean isAssigned = assigned.contains(constant.getName().toString());
      if (hasLoggedConstant && !isAssigned && isFromSpec(constant.getBody()) && mayChoose(constant)) {
        choosing.add(constant);
      }
    }
    return choosing;
  }

  private boolean makesOpenChoice(OpDefNode constant) {
    choices.begin(null, new Choices.Policy(Choices.Mode.EXACT));
    try {
      TLCState none = TLCState.Empty;
      Cells.hash(tool.eval(constant.getBody(), Context.Empty, none, none, 0, CostModel.DO_NOT_RECORD));
    } catch (RuntimeException error) {
      // An infinite set has no hash.
      Failure.rethrowIfOutOfMemory(error);
    }
    return choices.end() || choices.results.lastingGap != null;
  }

  /** The evaluator has one worker, so TLC keeps no copies of the value. */
  private Value cachedValue(SemanticNode definition) {
    Object value = definition.getToolObject(tool.getId());
    return value instanceof Value && !(value instanceof OpValue) ? (Value) value : null;
  }

  boolean isOverridden(OpDefNode definition) {
    return (
      definition.getToolObject(tool.getId()) instanceof OpValue ||
      definition.getBody().getToolObject(tool.getId()) instanceof OpValue
    );
  }

  /** The root module counts, because parts of the spec are copied into it. */
  private static boolean isFromSpec(SemanticNode node) {
    String module = moduleOf(node);
    return !STANDARD_MODULES.contains(module) && !module.equals("Conf_Lib") && !module.equals("Conf_Data");
  }

  static String moduleOf(SemanticNode node) {
    return String.valueOf(node.getLocation().source());
  }

  /** Returns the name of the operator without the prefix of an instance. */
  static String nameOf(OpApplNode node) {
    String name = node.getOperator().getName().toString();
    return name.substring(name.lastIndexOf('!') + 1);
  }

  private static String boundNameOf(OpApplNode node) {
    return node.getBdedQuantSymbolLists()[0][0].getName().toString();
  }

  /** Returns the definition that a node applies, or the one that it is an instance of. Null for other operators. */
  private static OpDefNode definitionOf(OpApplNode node) {
    if (!(node.getOperator() instanceof OpDefNode)) return null;
    OpDefNode definition = ((OpDefNode) node.getOperator()).getSource();
    return definition.getBody() == null ? null : definition;
  }

  /** Returns the nodes in the order in which SANY created them, so a definition comes after those that it uses. */
  private static List<SemanticNode> reachableFrom(SemanticNode root) {
    Hashtable<Integer, ExploreNode> table = new Hashtable<>();
    ((ExploreNode) root).walkGraph(table, ExplorerVisitor.NoopVisitor);
    List<SemanticNode> nodes = new ArrayList<>();
    for (ExploreNode node : new TreeMap<>(table).values()) {
      if (node instanceof SemanticNode) nodes.add((SemanticNode) node);
    }
    return nodes;
  }
}
