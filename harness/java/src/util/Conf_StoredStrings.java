package util;

import java.io.IOException;

/**
 * #1076: TLC stores one byte for each character, so a string outside ASCII comes back changed from the queue on disk.
 * These filters store a placeholder for each such character, and the characters themselves after the string.
 */
final class Conf_StoredStrings {

  /** The first byte outside ASCII. TLC extends its sign when it reads it. */
  private static final byte PLACEHOLDER = Byte.MIN_VALUE;

  static boolean exceedsAscii(BufferedDataOutputStream out, String text) {
    for (int index = 0; index < text.length(); index++) if (text.charAt(index) > Byte.MAX_VALUE) return true;
    return false;
  }

  static void write(BufferedDataOutputStream out, String text) throws IOException {
    char[] characters = text.toCharArray();
    for (char character : characters) out.writeByte(character > Byte.MAX_VALUE ? PLACEHOLDER : (byte) character);
    for (char character : characters) if (character > Byte.MAX_VALUE) out.writeInt(character);
  }

  static String restore(BufferedDataInputStream in, String text) throws IOException {
    if (text.indexOf((char) PLACEHOLDER) < 0) return text;
    char[] characters = text.toCharArray();
    for (int index = 0; index < characters.length; index++) {
      if (characters[index] == (char) PLACEHOLDER) characters[index] = (char) in.readInt();
    }
    return new String(characters);
  }
}
