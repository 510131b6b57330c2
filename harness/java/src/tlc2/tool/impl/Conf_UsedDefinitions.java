package tlc2.tool.impl;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.APSubstInNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpArgNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tla2sany.semantic.ThmOrAssumpDefNode;
import tlc2.util.Context;

/** The definitions that some formulas may evaluate, through the overrides of the cfg and the substitutions of INSTANCE. */
final class Conf_UsedDefinitions {

  private final Tool tool;
  private final Set<SemanticNode> reached = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<SemanticNode> pending = new ArrayDeque<>();
  /** The expressions that are substituted for each symbol that has not been reached. */
  private final Map<SemanticNode, List<SemanticNode>> deferred = new IdentityHashMap<>();
  private final Map<SemanticNode, OpDefNode> definitionsByBody = new IdentityHashMap<>();
  private final List<SymbolNode> symbols = new ArrayList<>();
  private boolean usesAll;

  /** A root is an expression or a symbol. */
  Conf_UsedDefinitions(Tool tool, List<SemanticNode> roots) {
    this.tool = tool;
    for (SemanticNode root : roots) reach(root);
    while (!pending.isEmpty()) visit(pending.pop());
  }

  boolean contains(SemanticNode body) {
    return usesAll || definitionsByBody.containsKey(body);
  }

  /** Returns null if no formula names the definition. */
  OpDefNode definitionOf(SemanticNode body) {
    return definitionsByBody.get(body);
  }

  /** Returns the symbols that the formulas may evaluate, in the order in which they were found. */
  List<SymbolNode> symbols() {
    return symbols;
  }

  private void reach(SemanticNode node) {
    if (node != null && reached.add(node)) pending.push(node);
  }

  private void visit(SemanticNode node) {
    if (node instanceof SymbolNode) visitSymbol((SymbolNode) node);
    else if (node instanceof OpArgNode) reach(((OpArgNode) node).getOp());
    else if (node instanceof LetInNode) reach(((LetInNode) node).getBody());
    else if (node instanceof SubstInNode) visitInstance(
      ((SubstInNode) node).getSubsts(),
      ((SubstInNode) node).getBody()
    );
    else if (node instanceof APSubstInNode) {
      visitInstance(((APSubstInNode) node).getSubsts(), ((APSubstInNode) node).getBody());
    } else {
      if (node instanceof OpApplNode) reach(((OpApplNode) node).getOperator());
      SemanticNode[] children = node.getChildren();
      if (children != null) for (SemanticNode child : children) reach(child);
    }
  }

  private void visitSymbol(SymbolNode symbol) {
    symbols.add(symbol);
    for (SemanticNode value : deferred.getOrDefault(symbol, List.of())) reach(value);
    // This operator of TLCExt takes the name of any definition as a string.
    usesAll |= symbol.getName().toString().endsWith("TLCEvalDefinition");
    if (symbol instanceof ThmOrAssumpDefNode) reach(((ThmOrAssumpDefNode) symbol).getBody());
    if (symbol instanceof OpDefNode && ((OpDefNode) symbol).getBody() == null) return;
    Object meaning = tool.lookup(symbol, Context.Empty, false);
    if (!(meaning instanceof OpDefNode)) return;
    definitionsByBody.putIfAbsent(((OpDefNode) meaning).getBody(), (OpDefNode) meaning);
    reach(((OpDefNode) meaning).getBody());
  }

  private void visitInstance(Subst[] substitutions, SemanticNode body) {
    reach(body);
    for (Subst substitution : substitutions) {
      if (reached.contains(substitution.getOp())) reach(substitution.getExpr());
      deferred.putIfAbsent(substitution.getOp(), new ArrayList<>());
      deferred.get(substitution.getOp()).add(substitution.getExpr());
    }
  }
}
