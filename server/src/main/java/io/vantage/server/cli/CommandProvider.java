package io.vantage.server.cli;

import java.util.List;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;

/**
 * Adds the commands of another module to {@code vantage}. It is a {@link ServiceLoader} service.
 */
public interface CommandProvider {
  /** Returns the classes of the commands in a group. Each has a {@link Command} with a name. */
  List<Class<?>> commands(CommandGroup group);
}
