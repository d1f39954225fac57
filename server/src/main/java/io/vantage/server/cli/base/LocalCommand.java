package io.vantage.server.cli.base;

import io.vantage.server.config.BadConfigurationException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command with work of its own, which prints what comes of it and returns its exit code. */
public abstract class LocalCommand implements Callable<Integer> {
  @Spec protected CommandSpec spec;

  /** Returns standard output, which each line flushes. */
  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  /**
   * Returns what is read from options; one that breaks a rule is wrong usage.
   *
   * @param reader throws {@link IllegalArgumentException} with the option and the rule, or {@link
   *     BadConfigurationException} if the options lead to an invalid configuration
   */
  protected final <T> T checked(Supplier<T> reader) {
    try {
      return reader.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    } catch (BadConfigurationException e) {
      throw CliException.invalid(e);
    }
  }

  protected final String typed() {
    return typed(spec);
  }

  /** Returns a command as it was given, so that it can be typed again. */
  public static String typed(CommandSpec command) {
    return command.commandLine().getParseResult().originalArgs().stream()
        .map(
            argument ->
                argument.matches("[\\w./,=-]+")
                    ? argument
                    : "'" + argument.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", "vantage ", ""));
  }
}
