package tlc2.tool.impl;

import tla2sany.parser.SimpleCharStream;
import tla2sany.parser.TLAplusParserTokenManager;
import tla2sany.parser.Token;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/** #1503: TLC keeps the backslashes of a string in the cfg, or rejects them. These filters read it as in a module. */
final class Conf_CfgStrings {

  static boolean hasEscapes(ModelConfig cfg, Token token, SimpleCharStream input, TLAplusParserTokenManager lexer) {
    // The number of a token's kind differs between builds.
    return token.image.startsWith("\"") && token.image.indexOf('\\') >= 0;
  }

  /** The lexer accepts only the six escape sequences of TLA+, which mean the same in Java. */
  static Value decode(ModelConfig cfg, Token token, SimpleCharStream input, TLAplusParserTokenManager lexer) {
    return new StringValue(token.image.substring(1, token.image.length() - 1).translateEscapes());
  }

  /** TLC 1.8 also collects the text of the constants, to which the token has already been added. */
  static boolean hasEscapes(
    ModelConfig cfg,
    Token token,
    SimpleCharStream input,
    TLAplusParserTokenManager lexer,
    StringBuffer text
  ) {
    return hasEscapes(cfg, token, input, lexer);
  }

  static Value decode(
    ModelConfig cfg,
    Token token,
    SimpleCharStream input,
    TLAplusParserTokenManager lexer,
    StringBuffer text
  ) {
    return decode(cfg, token, input, lexer);
  }
}
