package tlc2.tool.impl;

import java.lang.reflect.Field;
import tla2sany.parser.SyntaxTreeNode;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.TLCStateFun;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.Conf_Override;
import tlc2.value.impl.FcnLambdaValue;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.Value;
import util.Assert;
import util.UniqueString;

/**
 * #899: an ENABLED in an instantiated module binds the primed variables of that module, whatever is substituted for
 * them (section 17.8 of Specifying Systems). See "ENABLED in an instance" in harness/tlc/patches/README.md.
 */
public final class Conf_EnabledInInstance extends Conf_Contexts {

  /** The slot of a variable's tool objects that has the use of its alias. TLC numbers its tools from 0. */
  private static final int ALIAS = 6;

  private static volatile Field capturedState;

  /** A variable that stands for one of an instantiated module, under a name that no other variable has. */
  private static final class Alias extends OpDeclNode {

    Alias(OpDeclNode variable) {
      super(
        UniqueString.uniqueStringOf(variable.getName() + " of module " + variable.getLocation().source()),
        ASTConstants.VariableDeclKind,
        LevelConstants.VariableLevel,
        0,
        null,
        null,
        SyntaxTreeNode.nullSTN
      );
    }
  }

  private Conf_EnabledInInstance() {}

  public static boolean isInInstance(Context context) {
    return firstSubstitution(context) != null;
  }

  /** Returns the context in which ENABLED evaluates its action. */
  public static Context withAliases(Context context) {
    if (bindsPrimingOperator(firstSubstitution(context))) {
      Assert.fail(
        "TLC cannot evaluate ENABLED in an instance, while an operator that primes its own parameter is passed to that instance."
      );
    }
    return new Conf_EnabledInInstance().copy(context);
  }

  /** Returns the part of a context that starts at the newest substitution for a variable, or null. */
  private static Context firstSubstitution(Context context) {
    while (context != null && !isVariable(nameOf(context))) context = restOf(context);
    return context;
  }

  private static boolean isVariable(SymbolNode name) {
    return name != null && name.getKind() == ASTConstants.VariableDeclKind && !(name instanceof Alias);
  }

  /** Under a prime, TLC ignores the substitutions behind a mark. So the alias is then a variable of ENABLED. */
  @Override
  protected Object copyBinding(SymbolNode name, Object binding) {
    if (!isVariable(name)) return super.copyBinding(name, binding);
    OpApplNode alias = aliasOf((OpDeclNode) name);
    if (binding instanceof LazyValue substitute && substitute.expr == alias) return binding;
    Context hidden = Context.branch(Context.Empty.cons(alias.getOperator(), binding));
    return new LazyValue(alias, hidden, false, CostModel.DO_NOT_RECORD);
  }

  private static synchronized OpApplNode aliasOf(OpDeclNode variable) {
    if (variable.getToolObject(ALIAS) == null) {
      OpApplNode use = new OpApplNode(new Alias(variable));
      use.level = LevelConstants.VariableLevel;
      use.levelChecked = 1;
      variable.setToolObject(ALIAS, use);
    }
    return (OpApplNode) variable.getToolObject(ALIAS);
  }

  /**
   * #725: TLC evaluates the body of a lazy function with the flags of its application, although the function has its own
   * states. Only a primed expression in ENABLED has a TLCStateFun as its current state.
   */
  public static int keepPrime(FcnLambdaValue function, Value argument, int flags) throws ReflectiveOperationException {
    if (!EvalControl.isEnabled(flags) && !EvalControl.isPrimed(flags)) return flags;
    if (capturedState == null) capturedState = Conf_Override.field(function, "state");
    return capturedState.get(function) instanceof TLCStateFun
      ? flags | EvalControl.Primed
      : flags & ~EvalControl.Primed;
  }

  /** TLC 1.8 reuses the value of an argument while the root module's variables are the same, and ignores all others. */
  public static boolean hasOtherVariables(LazyValue argument, Tool tool, TLCState from, TLCState to, int control) {
    return hasAlias(from) || hasAlias(to);
  }

  public static Value noValue(LazyValue argument, Tool tool, TLCState from, TLCState to, int control) {
    return null;
  }

  private static boolean hasAlias(TLCState state) {
    if (!(state instanceof TLCStateFun partial)) return false;
    for (Context bound = partial.addToContext(Context.Empty); bound != null; bound = restOf(bound)) {
      if (nameOf(bound) instanceof Alias) return true;
    }
    return false;
  }
}
