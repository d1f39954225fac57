package io.vantage.server.backup;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.collect.ImmutableMap.toImmutableMap;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteStreams;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkCommand.AddFlows;
import io.vantage.network.NetworkCommand.AssignSwitch;
import io.vantage.network.NetworkCommand.PutGroup;
import io.vantage.network.NetworkCommand.PutMeter;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.StateEntry;
import io.vantage.network.store.DesiredState;
import io.vantage.network.store.DesiredState.KnownSwitch;
import io.vantage.network.store.NetworkTypes;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The contents of a backup, and their file format.
 *
 * <p>The file consists of a header line that names the format, a gzip stream, and the SHA-256
 * checksum of both. The stream contains the creation time, the records of the state as encoded by
 * {@link NetworkTypes}, and the jars. Each record and each jar is preceded by its length. A length
 * of 0 ends each of the two lists.
 *
 * @param jars the jars of the installed apps
 */
public record BackupFile(Instant created, DesiredState state, List<byte[]> jars) {
  private static final String MAGIC = "Vantage backup, format ";
  private static final byte[] HEADER = (MAGIC + "1\n").getBytes(US_ASCII);
  private static final int CHECKSUM_BYTES = 32;
  private static final long MAX_UNPACKED_BYTES = 1L << 30;

  /** Encodes this backup as a file. */
  public byte[] toBytes() {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes(HEADER);
    try (var out = new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(file)))) {
      out.writeLong(created.toEpochMilli());
      write(Iterables.transform(records(), NetworkTypes.CODEC::encode), out);
      write(jars, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    file.writeBytes(Hashing.sha256().hashBytes(file.toByteArray()).asBytes());
    return file.toByteArray();
  }

  private List<Object> records() {
    List<Object> all = new ArrayList<>();
    for (KnownSwitch each : state.switches()) {
      all.add(each.sw());
      all.add(new AssignSwitch(each.sw().id(), each.partition()));
    }
    state.meters().forEach(meter -> all.add(new PutMeter(meter)));
    state.groups().forEach(group -> all.add(new PutGroup(group)));
    state.flows().forEach(rule -> all.add(new AddFlows(rule.dpid(), List.of(rule))));
    state.entries().forEach((key, value) -> all.add(new StateEntry(key, value, 1)));
    state.configuration().forEach((key, value) -> all.add(new SetConfiguration(key, value)));
    return all;
  }

  private static void write(Iterable<byte[]> items, DataOutputStream out) throws IOException {
    for (byte[] item : items) {
      out.writeInt(item.length);
      out.write(item);
    }
    out.writeInt(0);
  }

  /**
   * Decodes a backup file.
   *
   * @throws IllegalArgumentException if the file is not an intact backup. The message gives the
   *     reason.
   */
  public static BackupFile of(byte[] file) {
    String header = new String(file, 0, Math.min(file.length, HEADER.length), US_ASCII);
    checkArgument(
        header.startsWith(MAGIC), "is not a backup. 'vantage import' reads YAML and JSON");
    int end = Math.max(0, file.length - CHECKSUM_BYTES);
    checkArgument(
        Arrays.equals(
            Hashing.sha256().hashBytes(file, 0, end).asBytes(),
            Arrays.copyOfRange(file, end, file.length)),
        "is damaged or incomplete: its checksum does not match");
    checkArgument(
        Arrays.equals(header.getBytes(US_ASCII), HEADER), "has the format of a newer release");
    InputStream packed = new ByteArrayInputStream(file, HEADER.length, end - HEADER.length);
    try (InputStream unpacked =
        ByteStreams.limit(new GZIPInputStream(packed), MAX_UNPACKED_BYTES)) {
      DataInputStream in = new DataInputStream(new BufferedInputStream(unpacked));
      Instant created = Instant.ofEpochMilli(in.readLong());
      List<Object> records = read(in, bytes -> NetworkTypes.CODEC.decode(bytes, Object.class));
      return new BackupFile(created, state(records), read(in, jar -> jar)).requireAllJars();
    } catch (IOException | IncompatibleUpdateException e) {
      throw new IllegalArgumentException("cannot be read by this release: " + e.getMessage(), e);
    }
  }

  private static <T> List<T> read(DataInputStream in, Function<byte[], T> decoder)
      throws IOException {
    List<T> items = new ArrayList<>();
    for (int length = in.readInt(); length != 0; length = in.readInt()) {
      items.add(decoder.apply(in.readNBytes(length)));
    }
    return items;
  }

  private static DesiredState state(List<Object> records) {
    Map<DatapathId, PartitionId> partitions =
        ofType(AssignSwitch.class, records)
            .collect(toMap(AssignSwitch::dpid, AssignSwitch::partition));
    return new DesiredState(
        ofType(SwitchInfo.class, records)
            .map(sw -> new KnownSwitch(sw, partitions.get(sw.id())))
            .toList(),
        ofType(PutMeter.class, records).map(PutMeter::meter).toList(),
        ofType(PutGroup.class, records).map(PutGroup::group).toList(),
        ofType(AddFlows.class, records).flatMap(add -> add.rules().stream()).toList(),
        ofType(StateEntry.class, records)
            .collect(toImmutableMap(StateEntry::key, StateEntry::value)),
        ofType(SetConfiguration.class, records)
            .collect(toImmutableMap(SetConfiguration::key, SetConfiguration::value)));
  }

  private static <T> Stream<T> ofType(Class<T> type, List<Object> records) {
    return records.stream().filter(type::isInstance).map(type::cast);
  }

  private BackupFile requireAllJars() {
    Set<String> present =
        jars.stream().map(jar -> Hashing.sha256().hashBytes(jar).toString()).collect(toSet());
    installed(state)
        .forEach((name, app) ->
            checkArgument(
                app.releases().allMatch(each -> present.contains(each.sha256())),
                "lacks the jar of app %s",
                name));
    return this;
  }

  /** Returns the apps that have a jar, by name. */
  static Map<String, DesiredApp> installed(DesiredState state) {
    Map<String, DesiredApp> apps = new TreeMap<>();
    state
        .configuration()
        .forEach((key, text) ->
            DesiredApp.appOf(key)
                .ifPresent(name -> DesiredApp.parse(text).ifPresent(app -> apps.put(name, app))));
    return Maps.filterValues(apps, app -> !app.isBuiltIn());
  }
}
