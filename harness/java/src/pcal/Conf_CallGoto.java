package pcal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * #1524: the translator renames a label that is ambiguous, and rejects a goto to an unknown label. It does neither
 * for a goto that follows a call, so these filters let it resolve the two statements separately.
 */
final class Conf_CallGoto {

  static boolean always(AST.CallGoto statement, String scope) {
    return true;
  }

  static void resolveNames(AST.CallGoto statement, String scope) throws Throwable {
    AST.Goto jump = new AST.Goto();
    jump.to = statement.after;
    jump.line = statement.line;
    jump.col = statement.col;
    resolve(jump, scope);
    statement.after = jump.to;

    AST.Call call = new AST.Call();
    call.to = statement.to;
    call.args = statement.args;
    resolve(call, scope);
    statement.to = call.to;
  }

  private static void resolve(AST statement, String scope) throws Throwable {
    Method method = PcalFixIDs.class.getDeclaredMethod("FixSym", AST.class, String.class);
    method.setAccessible(true);
    try {
      method.invoke(null, statement, scope);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }
}
