package conformance.resident;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import tlc2.tool.BuiltInOPs;
import tlc2.tool.distributed.InternRMI;
import util.InternTable;
import util.UniqueString;

/**
 * Interns names for each run as a new JVM would. TLC numbers names and strings in the order in which it encounters them
 * and sorts by these numbers, which determines the result of CHOOSE. A name that a static field refers to must therefore
 * remain the same object, but receive its number only when the run encounters it.
 */
final class Names implements InternRMI {

  private final Map<String, UniqueString> heldNames = new HashMap<>();
  private final Map<String, Integer> opCodes = new HashMap<>();
  /** The names that SANY's classes intern when they are loaded, in that order. */
  private final Map<Integer, String> parserNames = new TreeMap<>();
  private boolean isParsing;

  private final Field token = Snapshot.field(UniqueString.class, "tok");
  private final Field lastToken = Snapshot.field(InternTable.class, "tokenCnt");
  private final Field opCodeTable = Snapshot.field(BuiltInOPs.class, "OpCodeTable");
  private final Method putOpCode = BuiltInOPs.class.getDeclaredMethod("put", UniqueString.class, int.class);
  private final Constructor<UniqueString> newName = UniqueString.class.getDeclaredConstructor(String.class, int.class);

  Names() throws ReflectiveOperationException {
    putOpCode.setAccessible(true);
    newName.setAccessible(true);
  }

  /** Records the names that are interned so far as SANY's. */
  void markParserNames() {
    for (UniqueString name : UniqueString.internTbl.toMap().values()) parserNames.put(name.getTok(), name.toString());
  }

  /** Keeps the names that are interned so far for all runs. */
  void hold() throws ReflectiveOperationException {
    heldNames.putAll(UniqueString.internTbl.toMap());
    for (UniqueString name : heldNames.values()) {
      opCodes.put(name.toString(), BuiltInOPs.getOpCode(name));
      // A negative token differs from that of every name in a run, until the run interns this name.
      token.setInt(name, -name.getTok());
    }
  }

  void startRun() throws ReflectiveOperationException {
    isParsing = false;
    opCodeTable.set(null, new int[0]);
    UniqueString.initialize();
    UniqueString.setSource(this);
  }

  @Override
  public UniqueString intern(String text) {
    try {
      // A new JVM loads SANY after it has read the cfg. SANY then declares the parameters of its built-in operators.
      if (!isParsing && text.equals("Formal_0")) {
        isParsing = true;
        for (String name : parserNames.values()) number(name);
      }
      return number(text);
    } catch (ReflectiveOperationException error) {
      throw new IllegalStateException(error);
    }
  }

  private UniqueString number(String text) throws ReflectiveOperationException {
    UniqueString held = heldNames.get(text);
    if (held != null && held.getTok() > 0) return held;
    int number = lastToken.getInt(UniqueString.internTbl) + 1;
    lastToken.setInt(UniqueString.internTbl, number);
    if (held == null) return newName.newInstance(text, number);
    token.setInt(held, number);
    putOpCode.invoke(null, held, opCodes.get(text));
    return held;
  }
}
