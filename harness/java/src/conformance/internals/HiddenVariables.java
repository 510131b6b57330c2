package conformance.internals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.SemanticNode;

/** Finds the variables that a condition reads inside an operator or a quantifier, where no operand shows them. */
final class HiddenVariables {

  /** The first occurrence of each variable, with or without a prime. */
  private final Map<String, Formula> occurrences = new LinkedHashMap<>();
  private final Set<SemanticNode> visitedBodies = new HashSet<>();

  private HiddenVariables() {}

  static List<Formula> of(Formula condition) {
    HiddenVariables variables = new HiddenVariables();
    try {
      boolean isQuantifier = condition.is(Formula.EXISTS) || condition.is(Formula.FORALL);
      // An empty domain decides a quantifier by itself.
      if (isQuantifier && condition.instances().nextElement() != null) variables.visit(condition.operand(0));
      else if (!isQuantifier) variables.visitBody(condition);
    } catch (RuntimeException | StackOverflowError error) {
      Failure.rethrowIfOutOfMemory(error);
    }
    return new ArrayList<>(variables.occurrences.values());
  }

  private void visit(Formula term) {
    if (!term.isApplication() || term.is("ENABLED") || term.is("UNCHANGED")) return;
    if (term.is("'")) {
      if (isVariable(term.operand(0))) occurrences.putIfAbsent(term.operand(0).operator() + "'", term);
    } else if (isVariable(term)) occurrences.putIfAbsent(term.operator(), term);
    else {
      for (Formula domain : term.domains()) visit(domain);
      for (Formula operand : term.operands()) visit(operand);
      visitBody(term);
    }
  }

  private void visitBody(Formula call) {
    Formula body = call.expansion();
    if (body != null && visitedBodies.add(body.node)) visit(body);
  }

  private static boolean isVariable(Formula term) {
    return term.isApplication() && term.application().getOperator() instanceof OpDeclNode && term.level() > 0;
  }
}
