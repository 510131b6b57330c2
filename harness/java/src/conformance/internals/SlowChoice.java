package conformance.internals;

import java.util.List;
import java.util.Map;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;

/** A quantifier that has many values to try. SlowChoice in slowChoice.ts describes the fields. */
public final class SlowChoice {

  public final String symbol;
  public final Map<String, Object> at;
  public final double size;
  public final boolean isInitial, isVariable;
  public final List<String> openVariables;

  SlowChoice(SymbolNode symbol, SemanticNode domain, double size, boolean isInitial, List<String> openVariables) {
    this.symbol = symbol.getName().toString();
    at = BusyExpressions.rangeOf(domain);
    this.size = Math.min(size, Double.MAX_VALUE);
    this.isInitial = isInitial;
    isVariable = !(symbol instanceof FormalParamNode);
    this.openVariables = openVariables;
  }
}
