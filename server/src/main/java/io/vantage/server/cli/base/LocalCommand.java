package io.vantage.server.cli.base;

import io.vantage.server.config.BadConfigurationException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The base class of commands that do more than call the REST API, such as writing files or starting
 * processes. A command prints its own output and returns its exit code.
 */
public abstract class LocalCommand implements Callable<Integer> {
  @Spec protected CommandSpec spec;

  /** Returns standard output. It escapes control characters, and is flushed after each line. */
  protected final PrintWriter out() {
    return EscapingWriter.around(spec.commandLine().getOut());
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  /**
   * Computes a value from the options, and reports invalid options as a usage error.
   *
   * @param reader throws an {@link IllegalArgumentException} that names the option and the violated
   *     rule, or a {@link BadConfigurationException} if the options lead to an invalid
   *     configuration
   */
  protected final <T> T orUsageError(Supplier<T> reader) {
    try {
      return reader.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    } catch (BadConfigurationException e) {
      throw CliException.invalid(e);
    }
  }

  protected final String commandLineText() {
    return commandLineText(spec);
  }

  /** Returns the command line as the user typed it, quoted for a shell. */
  public static String commandLineText(CommandSpec command) {
    return command.commandLine().getParseResult().originalArgs().stream()
        .map(argument ->
            argument.matches("[\\w./,=-]+") ? argument : "'" + argument.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", "vantage ", ""));
  }
}
