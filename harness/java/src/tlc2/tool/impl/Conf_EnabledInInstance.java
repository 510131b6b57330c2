package tlc2.tool.impl;

import java.lang.reflect.Field;
import tla2sany.parser.SyntaxTreeNode;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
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

  /** The slot of a variable's tool objects that has the uses of its two aliases. TLC numbers its tools from 0. */
  private static final int ALIASES = 6;
  /** The prefix of the parameters that stand for the variables of an instance in generated text (enabledInInstance.ts). */
  private static final String GENERATED_VARIABLE = "Conf_variable";

  private static volatile Field capturedState;

  /** A variable that stands for one of an instantiated module. */
  private static final class Alias extends OpDeclNode {

    Alias(UniqueString name) {
      super(name, ASTConstants.VariableDeclKind, LevelConstants.VariableLevel, 0, null, null, SyntaxTreeNode.nullSTN);
    }
  }

  /** Whether the aliases get names that no other variable has. */
  private final boolean renames;

  private Conf_EnabledInInstance(boolean renames) {
    this.renames = renames;
  }

  public static boolean isInInstance(Context context) {
    return firstSubstitution(context) != null;
  }

  /** Returns the context in which ENABLED evaluates its action. */
  public static Context withAliases(Context context) {
    Context outside = firstSubstitution(context);
    if (bindsPrimingOperator(outside)) {
      Assert.fail(
        "TLC cannot evaluate ENABLED in an instance, while an operator that primes its own parameter is passed to that instance."
      );
    }
    return new Conf_EnabledInInstance(mayPassVariables(outside)).copy(context);
  }

  /**
   * Only an argument can bring the variables of an outer module into an instance. Without one, the aliases keep the names
   * of their variables, so that the cfg can override an action of the instance with one of the root module.
   */
  private static boolean mayPassVariables(Context context) {
    for (; context != null; context = restOf(context)) {
      Object binding = isVariable(nameOf(context)) ? null : valueOf(context);
      if (binding instanceof OpDefNode) return true;
      if (
        binding instanceof LazyValue argument &&
        hasLevel((LevelNode) argument.expr, argument.con, LevelConstants.VariableLevel)
      ) return true;
    }
    return false;
  }

  /** Returns the part of a context that starts at the newest substitution for a variable, or null. */
  private static Context firstSubstitution(Context context) {
    while (context != null && !isVariable(nameOf(context))) context = restOf(context);
    return context;
  }

  private static boolean isVariable(SymbolNode name) {
    if (name instanceof FormalParamNode) return name.getName().toString().startsWith(GENERATED_VARIABLE);
    return name != null && name.getKind() == ASTConstants.VariableDeclKind && !(name instanceof Alias);
  }

  /** Under a prime, TLC ignores the substitutions behind a mark. So the alias is then a variable of ENABLED. */
  @Override
  protected Object copyBinding(SymbolNode name, Object binding) {
    if (!isVariable(name)) return super.copyBinding(name, binding);
    OpApplNode alias = aliasesOf(name)[renames ? 1 : 0];
    Context hidden = Context.branch(Context.Empty.cons(alias.getOperator(), binding));
    return new LazyValue(alias, hidden, false, CostModel.DO_NOT_RECORD);
  }

  private static synchronized OpApplNode[] aliasesOf(SymbolNode variable) {
    if (variable.getToolObject(ALIASES) == null) {
      UniqueString ownName = UniqueString.uniqueStringOf(
        variable.getName() + " of module " + variable.getLocation().source()
      );
      variable.setToolObject(ALIASES, new OpApplNode[] { useOfAlias(variable.getName()), useOfAlias(ownName) });
    }
    return (OpApplNode[]) variable.getToolObject(ALIASES);
  }

  private static OpApplNode useOfAlias(UniqueString name) {
    OpApplNode use = new OpApplNode(new Alias(name));
    use.level = LevelConstants.VariableLevel;
    use.levelChecked = 1;
    return use;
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
