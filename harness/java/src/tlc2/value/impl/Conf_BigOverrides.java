package tlc2.value.impl;

import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.math.BigInteger;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDefNode;
import tlc2.output.EC;
import tlc2.tool.EvalException;
import tlc2.tool.impl.SpecProcessor;

/**
 * Restricts a Java operator of the CommunityModules to the operands for which it agrees with its TLA+ definition.
 * harness/tlc/integers/README.md lists the differences.
 */
public final class Conf_BigOverrides extends Conf_Override {

  private enum Kind {
    /** The definition is evaluated where the Java code is not exact. */
    DEFINED,
    /** Likewise, but the definition recurses until its last operand is 0. */
    BITWISE,
    /** The documentation describes the Java code, so neither result can be preferred if they differ. */
    AMBIGUOUS,
    /** The Java code is exact once the last operand is listed. */
    FOLD,
  }

  private static Kind kindOf(String operator) {
    switch (operator) {
      case "Bitwise!And":
      case "Bitwise!Or":
      case "Bitwise!Xor":
      case "Bitwise!Not":
      case "Bitwise!shiftR":
        return Kind.BITWISE;
      case "Combinatorics!choose":
      case "SVG!PointOnLine":
        return Kind.DEFINED;
      case "BagsExt!FoldBag":
      case "SequencesExt!SelectInSubSeq":
      case "SequencesExt!SelectLastInSubSeq":
        return Kind.AMBIGUOUS;
      case "FiniteSetsExt!FoldSet":
      case "Functions!FoldFunction":
      case "Functions!FoldFunctionOnSet":
      case "SequencesExt!FoldSeq":
        return Kind.FOLD;
      default:
        return null;
    }
  }

  private final String name;
  private final Kind kind;
  private final MethodHandle java;

  /** The filter of processConstantDefns, which runs after TLC has loaded the overrides. */
  public static SpecProcessor restrict(SpecProcessor processor) throws ReflectiveOperationException {
    int toolId = field(processor, "toolId").getInt(processor);
    for (ModuleNode module : processor.getModuleTbl().getModuleNodes()) {
      for (OpDefNode definition : module.getOpDefs()) {
        Object code = definition.getBody() == null ? null : definition.getBody().getToolObject(toolId);
        if (!(code instanceof MethodValue)) continue;
        Kind kind = kindOf(module.getName() + "!" + definition.getName());
        if (kind != null) new Conf_BigOverrides(processor, definition, code, kind);
      }
    }
    return processor;
  }

  private Conf_BigOverrides(SpecProcessor processor, OpDefNode definition, Object code, Kind kind)
    throws ReflectiveOperationException {
    super(processor, definition);
    this.kind = kind;
    name = definition.getName().toString();
    MethodHandle replacement = handle("apply", methodType(Value.class, Value[].class));
    java = ((MethodHandle) field(code, HANDLE).get(code)).asType(replacement.type());
    field(code, HANDLE).set(code, replacement);
  }

  Value apply(Value[] operands) throws Throwable {
    if (kind == Kind.FOLD) return (Value) java.invokeExact(withLastListed(operands));
    if (isJavaExact(operands)) return (Value) java.invokeExact(operands);
    if (kind == Kind.BITWISE) return evaluateDefinition(withShortRecursion(operands));
    if (kind == Kind.DEFINED) return evaluateDefinition(operands);
    Value result = (Value) java.invokeExact(operands),
      defined;
    if (!isInteger(result)) return result;
    try {
      defined = evaluateDefinition(operands);
    } catch (RuntimeException | StackOverflowError undefined) {
      return result;
    }
    if (!isInteger(defined) || defined.equals(result)) return result;
    throw refusal("is " + defined + " by its TLA+ definition, but " + result + " by its Java code. Define your own");
  }

  /** Unlike other exceptions, TLC does not put the signature of the method before this one. */
  private EvalException refusal(String reason) {
    return new EvalException(EC.GENERAL, "The operator " + name + " " + reason + ".");
  }

  /** A recursion that ends with an overflow of the stack would take a minute. */
  private Value[] withShortRecursion(Value[] operands) {
    if (!isInteger(operands[0]) || !isInteger(operands[operands.length - 1])) return operands;
    BigInteger last = Conf_BigInt.integerOf(operands[operands.length - 1]);
    if (last.signum() < 0) throw refusal("of the module Bitwise is not defined for the negative number " + last);
    if (!name.equals("shiftR")) return operands;
    // Once all bits are shifted out, further shifts change nothing.
    BigInteger bits = BigInteger.valueOf(Conf_BigInt.integerOf(operands[0]).bitLength());
    return new Value[] { operands[0], Conf_BigInt.of(last.min(bits)) };
  }

  private boolean isJavaExact(Value[] operands) {
    int first = naturalOf(operands[0]),
      second = operands.length > 1 ? naturalOf(operands[1]) : 0;
    switch (name) {
      case "shiftR":
        return first >= 0 && second >= 0 && second < 32;
      case "choose":
        int smaller = Math.min(second, first - second);
        return first >= 0 && second >= 0 && (first <= 33 || smaller < 2 || (smaller == 2 && first <= 46_000));
      case "PointOnLine":
        return false;
      case "FoldBag":
        // SumBag and ProductBag start from the identity of a commutative operator.
        return (
          operands[0] instanceof OpLambdaValue &&
          ((OpLambdaValue) operands[0]).opDef.getLocation().source().equals("BagsExt")
        );
      case "SelectInSubSeq":
      case "SelectLastInSubSeq":
        return second == 1;
      default:
        return first >= 0 && second >= 0;
    }
  }

  /** TLC enumerates the common elements of a union repeatedly unless it has listed it, even if it is a domain. */
  private static Value[] withLastListed(Value[] operands) {
    Value last = operands[operands.length - 1];
    Value[] listed = operands.clone();
    if (last instanceof FcnLambdaValue) listed[listed.length - 1] = last.toFcnRcd();
    else if (last instanceof Enumerable && !(last instanceof IntervalValue || last instanceof Conf_BigRange)) {
      listed[listed.length - 1] = last.toSetEnum().normalize();
    }
    return listed;
  }

  /** Returns a negative number for any value but a natural number of 31 bits. */
  private static int naturalOf(Value value) {
    return value instanceof IntValue ? ((IntValue) value).val : -1;
  }

  private static boolean isInteger(Value value) {
    return value instanceof IntValue || value instanceof Conf_BigInt;
  }
}
