package conformance.internals;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.util.Context;
import tlc2.value.impl.Conf_BigInt;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Collects the integers near which a simulation samples, in ascending order. It enumerates no symbolic value. */
final class KnownIntegers {

  private final Spec spec;
  private final Set<BigInteger> integers = new TreeSet<>();
  private final Set<SemanticNode> visited = Collections.newSetFromMap(new IdentityHashMap<>());

  private KnownIntegers(Spec spec) {
    this.spec = spec;
  }

  /** Returns the integers in the variables that have a value. */
  static List<BigInteger> inState(Spec spec, TLCState state) {
    KnownIntegers known = new KnownIntegers(spec);
    for (UniqueString variable : spec.variables) known.add(state.lookup(variable));
    return new ArrayList<>(known.integers);
  }

  /** Returns the numerals and constants in a formula and in the definitions that it uses. */
  static List<BigInteger> inFormula(Spec spec, SemanticNode formula) {
    KnownIntegers known = new KnownIntegers(spec);
    known.visit(formula);
    return new ArrayList<>(known.integers);
  }

  private void visit(SemanticNode node) {
    if (node == null || !visited.add(node)) return;
    if (node instanceof NumeralNode) add(spec.tool.eval(node, Context.Empty, TLCState.Empty));
    if (node instanceof OpApplNode) {
      Object meaning = spec.tool.lookup(((OpApplNode) node).getOperator(), Context.Empty, false);
      if (meaning instanceof OpDefNode) visit(((OpDefNode) meaning).getBody());
      else add(meaning);
    }
    SemanticNode[] children = node.getChildren();
    for (int i = 0; children != null && i < children.length; i++) visit(children[i]);
  }

  private void add(Object value) {
    BigInteger integer = Conf_BigInt.integerOf(value);
    if (integer != null) integers.add(integer);
    else if (value instanceof TupleValue) addAll(((TupleValue) value).elems);
    else if (value instanceof RecordValue) addAll(((RecordValue) value).values);
    else if (value instanceof SetEnumValue) addAll(((SetEnumValue) value).elems.toArray());
    else if (value instanceof FcnRcdValue) {
      addAll(((FcnRcdValue) value).getDomainAsValues());
      addAll(((FcnRcdValue) value).values);
    } else if (value instanceof FcnLambdaValue) add(((FcnLambdaValue) value).fcnRcd);
  }

  private void addAll(Value[] values) {
    for (Value value : values) add(value);
  }
}
