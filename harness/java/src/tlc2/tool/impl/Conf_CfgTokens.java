package tlc2.tool.impl;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tla2sany.parser.TLAplusParserTokenManager;
import tla2sany.parser.Token;
import tla2sany.parser.TokenMgrError;
import tlc2.output.EC;
import tlc2.tool.ConfigFileException;

/** TLC takes text that its lexer rejects for the end of the cfg. These filters report an error instead. */
public final class Conf_CfgTokens {

  public static boolean always(TLAplusParserTokenManager lexer) {
    return true;
  }

  public static boolean always(TLAplusParserTokenManager lexer, StringBuffer text) {
    return true;
  }

  public static Token readToken(TLAplusParserTokenManager lexer) {
    try {
      return lexer.getNextToken();
    } catch (TokenMgrError error) {
      Matcher line = Pattern.compile("line (\\d+)").matcher(error.getMessage());
      String[] details = { line.find() ? line.group(1) : "1", "a name, a number or a string that it can read" };
      throw new ConfigFileException(EC.CFG_EXPECTED_SYMBOL, details);
    }
  }

  /** TLC 1.8 also collects the text of the constants. */
  public static Token readToken(TLAplusParserTokenManager lexer, StringBuffer text) {
    Token token = readToken(lexer);
    text.append(token.image).append(' ');
    return token;
  }
}
