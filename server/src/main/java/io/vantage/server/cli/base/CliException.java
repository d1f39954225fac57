package io.vantage.server.cli.base;

import com.google.errorprone.annotations.FormatMethod;
import io.vantage.model.InvalidFieldException;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.config.BadConfigurationException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Ends a command with an {@link ExitCode} and a one-line message on standard error. */
public final class CliException extends RuntimeException {
  /** Maps request fields to their options, where the names differ. */
  private static final Map<String, String> OPTIONS =
      Map.of("a", "--hosts", "b", "--hosts", "ingress", "--from", "egress", "--to");

  /**
   * Matches the suffixes that a field may add to the name of its option: a plural ending or a unit.
   */
  private static final String FIELD_SUFFIX = "(e?s|-mbps|-millis|-seconds)?";

  private final int exitCode;
  private final transient List<FieldError> errors;

  public CliException(int exitCode, String message) {
    this(exitCode, message, null);
  }

  public CliException(int exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
    this.errors = List.of();
  }

  /** Creates the error for input that the API or the configuration does not allow. */
  CliException(int exitCode, List<FieldError> errors) {
    super(text(errors, name -> name));
    this.exitCode = exitCode;
    this.errors = List.copyOf(errors);
  }

  /**
   * Converts a failed request or an invalid field to a command error. The result is empty for other
   * exceptions.
   */
  public static Optional<CliException> from(Exception e) {
    if (e instanceof ApiException failed) {
      int exitCode = ExitCode.ofStatus(failed.status());
      return Optional.of(
          failed.status() != 400 || failed.errors().isEmpty()
              ? new CliException(exitCode, failed.getMessage())
              : new CliException(exitCode, failed.errors()));
    } else if (e instanceof InvalidFieldException invalid) {
      return Optional.of(
          new CliException(
              ExitCode.USAGE, List.of(new FieldError(invalid.field(), invalid.getMessage()))));
    }
    return e instanceof CliException cliException ? Optional.of(cliException) : Optional.empty();
  }

  /** Returns the error for options that lead to an invalid configuration. */
  public static CliException invalid(BadConfigurationException cause) {
    return new CliException(
        ExitCode.USAGE,
        cause.problems().stream().map(each -> new FieldError(each.key(), each.rule())).toList());
  }

  /** Returns the error for a valid command that cannot be carried out. */
  @FormatMethod
  public static CliException failed(String message, Object... arguments) {
    return new CliException(ExitCode.FAILED, message.formatted(arguments));
  }

  /** Returns the error for an invalid option or argument. The command has not changed anything. */
  @FormatMethod
  public static CliException usage(String message, Object... arguments) {
    return new CliException(ExitCode.USAGE, message.formatted(arguments));
  }

  /** Returns the message, with the names of request fields replaced by the command's options. */
  public String messageFor(CommandSpec command) {
    return errors.isEmpty()
        ? String.valueOf(getMessage())
        : text(errors, name -> option(name, command));
  }

  /**
   * Formats errors as one line. The field name "body" is omitted, because it means nothing on the
   * command line.
   */
  private static String text(List<FieldError> errors, UnaryOperator<String> naming) {
    return errors.stream()
        .map(each ->
            (each.field().equals("body") ? "" : naming.apply(each.field()) + ": ") + each.rule())
        .distinct()
        .collect(Collectors.joining(". "));
  }

  private static String option(String path, CommandSpec command) {
    String name = path.replaceFirst("^\\[0]\\.", ""); // A command sends one item as a list.
    String field = name.replaceFirst("^vantage\\.", "").replaceFirst("[.\\[].*", "");
    String hyphenated = field.replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    String expected = OPTIONS.getOrDefault(field, "--" + hyphenated);
    return command.options().stream()
        .map(OptionSpec::longestName)
        .filter(option -> expected.matches(Pattern.quote(option) + FIELD_SUFFIX))
        .findFirst()
        .orElse(name);
  }

  public int exitCode() {
    return exitCode;
  }
}
