package io.vantage.server.backup.cli;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.backup.BackupResource;
import io.vantage.server.backup.Notation;
import io.vantage.server.cli.CliException;
import io.vantage.server.cli.CommandProvider;
import io.vantage.server.cli.ExitCode;
import io.vantage.server.cli.JsonText;
import io.vantage.server.cli.RequestOptions;
import io.vantage.server.openapi.FieldError;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code backup}, {@code restore}, {@code export} and {@code import}. */
public final class BackupCommands implements CommandProvider {
  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final Map<String, String> SIGNS = Map.of("add", "+", "change", "~", "remove", "-");
  private static final String STALE =
      "Takes what the replica has applied, perhaps without the latest changes. Needs no majority.";
  private static final String REPEATABLE =
      "Checks the whole file first, and changes only what differs. After an interruption, run it again.";

  @Override
  public List<Object> commands() {
    return Stream.of("backup", "restore", "export", "importFile")
        .<Object>map(name -> CommandLine.getCommandMethods(BackupCommands.class, name).get(0))
        .toList();
  }

  /** The options of the commands that apply a file. */
  static final class ApplyOptions extends RequestOptions {
    @Option(names = "--dry-run", description = "Lists the differences and changes nothing.")
    private boolean dryRun;

    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "1000",
        description = "Maximum number of changes to list (default: ${DEFAULT-VALUE}).")
    private int limit;
  }

  @Command(
      description = {
        "Saves rules, intents, apps with their jars, settings and state, and the configuration to a file, while the cluster runs.",
        "The file has every change that was acknowledged before. It appears only when it is complete and has been read again."
      })
  static void backup(
      @Mixin RequestOptions api,
      @Parameters(paramLabel = "FILE", description = "File to create or replace.") Path file,
      @Option(names = "--stale", description = STALE) boolean stale) {
    byte[] bytes = download(api, "backup?stale=" + stale, BackupFile.MAX_BYTES);
    BackupFile backup = save(file, bytes, BackupFile::of);
    ObjectNode answer =
        JsonText.object()
            .put("file", file.toString())
            .put("created", backup.created().toString())
            .put("bytes", bytes.length)
            .put("switches", backup.state().switches().size())
            .put("values", backup.state().configuration().size())
            .put("flows", backup.state().flows().size())
            .put("groups", backup.state().groups().size())
            .put("meters", backup.state().meters().size())
            .put("entries", backup.state().entries().size())
            .put("jars", backup.jars().size());
    api.print(
        answer,
        JsonText.fill(
            "saved and checked {file} ({bytes} bytes): {switches} switches, {flows} flow rules, {groups} groups, {meters} meters, {values} configuration values, {entries} entries of apps, {jars} jars",
            answer));
  }

  @Command(
      description = {
        "Makes this or a new cluster what a backup has saved; removes what was added since.",
        REPEATABLE
      })
  static int restore(
      @Mixin ApplyOptions api,
      @Parameters(paramLabel = "FILE", description = "File that 'vantage backup' has written.")
          Path file) {
    return send(api, "restore", BackupResource.BACKUP_TYPE, file, BackupFile.MAX_BYTES);
  }

  @Command(
      description = {
        "Writes the desired state as YAML or JSON, in a stable order, to edit and to keep in git.",
        "It has the configuration, apps with their settings, intents, and the flow rules, groups and meters that no app has made."
      })
  static void export(
      @Mixin RequestOptions api,
      @Parameters(
              paramLabel = "FILE",
              arity = "0..1",
              description =
                  "File to create or replace; JSON if it ends in .json (default: standard output).")
          Optional<Path> file,
      @Option(names = "--stale", description = STALE) boolean stale) {
    boolean json = api.json || file.filter(it -> it.toString().endsWith(".json")).isPresent();
    String path = "export?stale=" + stale + "&format=" + (json ? "json" : "yaml");
    byte[] text = download(api, path, Notation.MAX_BYTES);
    if (file.isPresent()) {
      save(file.get(), text, written -> written);
    } else {
      api.out().print(new String(text, UTF_8));
      api.out().flush();
    }
  }

  @Command(
      name = "import",
      description = {
        "Makes the desired state what a file of 'vantage export' says; removes what its sections do not list, except apps.",
        REPEATABLE
      })
  static int importFile(
      @Mixin ApplyOptions api,
      @Parameters(paramLabel = "FILE", description = "YAML or JSON.") Path file) {
    return send(api, "import", Notation.YAML.mediaType(), file, Notation.MAX_BYTES);
  }

  /** Refuses what could not be sent back. */
  private static byte[] download(RequestOptions api, String path, int maxBytes) {
    try (InputStream in = api.open(path, PATIENCE)) {
      return limited(in, "the response", maxBytes);
    } catch (IOException e) {
      throw new CliException(
          ExitCode.UNREACHABLE, "the response is incomplete: " + e.getMessage(), e);
    }
  }

  private static byte[] limited(InputStream in, String what, int maxBytes) throws IOException {
    byte[] bytes = in.readNBytes(maxBytes + 1);
    if (bytes.length > maxBytes) {
      throw new CliException(
          ExitCode.FAILED, what + " exceeds the limit of " + (maxBytes >> 20) + " MiB");
    }
    return bytes;
  }

  /**
   * Replaces a file with a new one that only its owner can read, once that is on the disk and has
   * been read again. Until then, it has a hidden name.
   *
   * @param reader throws {@link IllegalArgumentException} to refuse the contents
   */
  static <T> T save(Path file, byte[] bytes, Function<byte[], T> reader) {
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
      checkArgument(!Files.exists(target) || Files.isRegularFile(target), "is not a regular file");
      Path part = Files.createTempFile(target.getParent(), ".vantage-", ".part");
      part.toFile().deleteOnExit(); // after Ctrl-C
      try (FileOutputStream out = new FileOutputStream(part.toFile());
          FileChannel directory = FileChannel.open(target.getParent())) {
        out.write(bytes);
        out.getFD().sync();
        T contents = reader.apply(Files.readAllBytes(part));
        Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
        directory.force(true);
        return contents;
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException e) {
      throw new CliException(ExitCode.FAILED, "cannot write " + file + ": " + reason(e), e);
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.FAILED, file + " was not written: it " + e.getMessage(), e);
    }
  }

  private static String reason(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    return e instanceof AccessDeniedException ? "no permission" : String.valueOf(e.getMessage());
  }

  private static int send(
      ApplyOptions api, String operation, String type, Path file, int maxBytes) {
    String path = "%s?dryRun=%b&limit=%d".formatted(operation, api.dryRun, api.limit);
    try (InputStream in = Files.newInputStream(file)) {
      JsonNode answer =
          api.request("POST", path, type, limited(in, file.toString(), maxBytes), PATIENCE);
      api.print(answer, text(answer));
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CliException(ExitCode.USAGE, "cannot read " + file + ": " + reason(e), e);
    } catch (CliException e) {
      if (e.errors().isEmpty() || e.errors().get(0).field().equals("limit")) {
        throw e;
      }
      for (FieldError each : e.errors()) {
        api.note(
            file + (each.field().equals("body") ? " " : ", " + each.field() + ": ") + each.rule());
      }
      api.note("nothing was changed");
      return e.exitCode();
    }
  }

  private static String text(JsonNode answer) {
    StringBuilder text = new StringBuilder();
    for (JsonNode each : answer.path("changes")) {
      String values =
          Stream.of("before", "after")
              .filter(each::has)
              .map(name -> each.get(name).asText())
              .collect(joining(" -> "));
      text.append(
          "%s %s: %s%n"
              .formatted(
                  SIGNS.get(each.path("edit").asText()), each.path("item").asText(), values));
    }
    int all =
        Stream.of("added", "changed", "removed").mapToInt(name -> answer.path(name).asInt()).sum();
    int more = all - answer.path("changes").size();
    text.append(more > 0 ? "... and %d more; --limit lists them%n".formatted(more) : "");
    String summary =
        answer.path("dryRun").asBoolean()
            ? "would add {added}, change {changed} and remove {removed}; nothing was changed"
            : "added {added}, changed {changed} and removed {removed}";
    return all == 0 ? "nothing differs" : text + JsonText.fill(summary, answer);
  }
}
