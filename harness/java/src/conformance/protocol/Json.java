package conformance.protocol;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes maps, collections, arrays of ints, numbers and Booleans as JSON in ASCII. Any other object becomes a string. */
public final class Json {

  public static Map<String, Object> object(Object... keysAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) object.put((String) keysAndValues[i], keysAndValues[i + 1]);
    return object;
  }

  public static String text(Object value) {
    StringBuilder text = new StringBuilder();
    append(value, text);
    return text.toString();
  }

  private static void append(Object value, StringBuilder text) {
    if (value == null || value instanceof Number || value instanceof Boolean) text.append(value);
    else if (value instanceof int[] numbers) {
      text.append('[');
      for (int i = 0; i < numbers.length; i++) (i == 0 ? text : text.append(',')).append(numbers[i]);
      text.append(']');
    } else if (value instanceof Map || value instanceof Collection) {
      boolean isMap = value instanceof Map;
      String separator = "";
      text.append(isMap ? '{' : '[');
      for (Object item : isMap ? ((Map<?, ?>) value).keySet() : (Collection<?>) value) {
        append(isMap ? item.toString() : item, text.append(separator));
        if (isMap) append(((Map<?, ?>) value).get(item), text.append(':'));
        separator = ",";
      }
      text.append(isMap ? '}' : ']');
    } else {
      text.append('"');
      for (char c : value.toString().toCharArray()) {
        if (c == '"' || c == '\\') text.append('\\').append(c);
        else if (c < ' ' || c > '~') text.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
        else text.append(c);
      }
      text.append('"');
    }
  }
}
