package io.vantage.server.cli.base;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.regex.Pattern;

/**
 * Writes control characters as in JSON, except line breaks and tabs. Names come from switches,
 * hosts and apps, which must not be able to command the user's terminal.
 */
public final class EscapingWriter extends Writer {
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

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

  static String escape(String text) {
    return CONTROL
        .matcher(text)
        .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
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
