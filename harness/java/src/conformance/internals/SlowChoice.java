package conformance.internals;

import java.util.List;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tla2sany.st.Location;

/** A quantifier that has many values to try. SlowChoice in slowChoice.ts describes the fields. */
public final class SlowChoice {

  public final String symbol, module;
  public final int line, column, endLine, endColumn;
  public final double size;
  public final boolean isInitial, isVariable;
  public final List<String> openVariables;

  SlowChoice(SymbolNode symbol, SemanticNode domain, double size, boolean isInitial, List<String> openVariables) {
    Location at = domain.getLocation();
    this.symbol = symbol.getName().toString();
    module = at.source();
    line = at.beginLine();
    column = at.beginColumn();
    endLine = at.endLine();
    endColumn = at.endColumn();
    this.size = Math.min(size, Double.MAX_VALUE);
    this.isInitial = isInitial;
    isVariable = !(symbol instanceof FormalParamNode);
    this.openVariables = openVariables;
  }
}
