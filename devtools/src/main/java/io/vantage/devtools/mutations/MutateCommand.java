package io.vantage.devtools.mutations;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.primitives.Booleans;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Reintroduces a known defect (a {@link Mutation}), and runs another devtools command with it, to
 * check that the command finds the defect.
 */
@Command(
    name = "mutate",
    exitCodeOnExecutionException = 2,
    description = {
      "Puts a known defect back, to see whether tests find it.",
      "Without arguments, lists the known defects.",
      "Example: scripts/devtools mutate empty-disk -- fault-test --seeds 1..20"
    })
public final class MutateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The mutation.")
  private Optional<String> name = Optional.empty();

  @Parameters(
      index = "1..*",
      paramLabel = "COMMAND",
      description = "The command of scripts/devtools to run with the mutation.")
  private List<String> command = List.of();

  @Option(
      names = "--in-place",
      description = "Change the source files instead, for example to run a JUnit test with Maven.")
  private boolean inPlace;

  @Option(
      names = "--classes",
      paramLabel = "DIR",
      description = "Only write the mutated classes into this folder, for use in a class path.")
  private Optional<Path> output = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path checkout = Path.of(System.getProperty("vantage.home", "."));
    PrintWriter out = spec.commandLine().getOut();
    if (name.isEmpty()) {
      Mutation.readAll(checkout)
          .forEach(it -> out.printf("%s%n%s%n", it.name(), it.description().indent(2)));
      return 0;
    }
    if (Booleans.countTrue(inPlace, output.isPresent(), !command.isEmpty()) != 1) {
      throw new ParameterException(
          spec.commandLine(), "Give either a command, --in-place or --classes.");
    }
    Mutation mutation = Mutation.read(checkout, name.get());
    if (output.isPresent()) {
      mutation.compile(checkout, Files.createDirectories(output.get()));
      return 0;
    }
    if (!inPlace) {
      return run(mutation, checkout);
    }
    for (Map.Entry<Path, String> file : mutation.apply(checkout).entrySet()) {
      out.println("Changed " + Files.writeString(file.getKey(), file.getValue()));
    }
    return 0;
  }

  private int run(Mutation mutation, Path checkout) throws IOException, InterruptedException {
    Path classes = Files.createTempDirectory("vantage-mutation");
    try {
      mutation.compile(checkout, classes);
      String main = spec.root().userObject().getClass().getName();
      return Mutation.java(classes, main, command).inheritIO().start().waitFor();
    } finally {
      MoreFiles.deleteRecursively(classes, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
