package io.vantage.server.cli.base;

import com.google.common.escape.Escaper;
import com.google.common.escape.Escapers;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.HexFormat;
import java.util.stream.IntStream;

/**
 * Writes control characters as in JSON, except line breaks and tabs. Names come from switches,
 * hosts and apps, which must not be able to command the user's terminal.
 */
public final class EscapingWriter extends Writer {
  private static final Escaper CONTROL_CHARACTERS = controlCharacters();

  private final PrintWriter target;

  private EscapingWriter(PrintWriter target) {
    this.target = target;
  }

  public static PrintWriter around(PrintWriter target) {
    return new PrintWriter(new EscapingWriter(target), /* autoFlush= */ true) {
      @Override
      public boolean checkError() {
        return target.checkError();
      }
    };
  }

  private static Escaper controlCharacters() {
    Escapers.Builder escapes = Escapers.builder();
    IntStream.rangeClosed(0, 0xff)
        .filter(each -> Character.isISOControl(each) && each != '\n' && each != '\t')
        .forEach(each ->
            escapes.addEscape((char) each, "\\u" + HexFormat.of().toHexDigits((char) each)));
    return escapes.build();
  }

  static String escape(String text) {
    return CONTROL_CHARACTERS.escape(text);
  }

  @Override
  public void write(char[] text, int offset, int length) {
    target.write(escape(new String(text, offset, length)));
  }

  @Override
  public void flush() {
    target.flush();
  }

  @Override
  public void close() {
    target.close();
  }
}
