package io.vantage.server.cli;

import java.io.PrintWriter;
import java.io.StringWriter;

/** The output and exit code of a command. */
public record Run(int code, String out, String err) {
  public static Run execute(String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine(words)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(words);
    return new Run(code, out.toString(), err.toString());
  }
}
