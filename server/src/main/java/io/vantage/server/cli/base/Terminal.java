package io.vantage.server.cli.base;

import io.vantage.network.names.Names;
import java.io.PrintWriter;

/**
 * The output of a command for people. It shows switches and ports by name, and escapes control
 * characters.
 */
final class Terminal extends PrintWriter {
  private final Names names;

  Terminal(PrintWriter target, Names names) {
    super(EscapingWriter.around(target), /* autoFlush= */ true);
    this.names = names;
  }

  /** Returns a text as it will appear on a writer, so that a table can measure it. */
  static String asShown(String text, PrintWriter out) {
    return out instanceof Terminal terminal ? terminal.names.insertInto(text) : text;
  }

  @Override
  public void write(String text) {
    super.write(names.insertInto(text));
  }

  @Override
  public PrintWriter printf(String format, Object... arguments) {
    print(format.formatted(arguments));
    flush();
    return this;
  }
}
