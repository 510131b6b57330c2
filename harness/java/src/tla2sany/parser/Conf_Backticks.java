package tla2sany.parser;

/**
 * #802: after a backtick in a string, the lexer accepts any text up to the next apostrophe, even a closing quote. It
 * thus reads two strings and the code between them as one string.
 */
final class Conf_Backticks {

  static Token rejectOverrun(TLAplusParserTokenManager lexer, Token token) {
    // The number of a token's kind differs between builds.
    if (token.image == null || !token.image.startsWith("\"") || isOneString(token.image)) return token;
    String position = "Lexical error at line " + token.beginLine + ", column " + token.beginColumn;
    throw new TokenMgrError(position + ". Only a newer TLC can read the backtick in this string.", 0);
  }

  private static boolean isOneString(String literal) {
    for (int index = 1; index < literal.length() - 1; index++) {
      char character = literal.charAt(index);
      if (character == '"' || character == '\n' || character == '\r') return false;
      if (character == '\\' && "ntrf\\\"".indexOf(literal.charAt(++index)) < 0) return false;
    }
    return true;
  }
}
