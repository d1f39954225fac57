package io.vantage.network.store;

import static com.google.common.collect.Iterables.concat;
import static com.google.common.collect.Iterables.transform;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.TreeBasedTable;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.codec.RecordCodec.Type;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.DrainState;
import io.vantage.network.Fence;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateEntry;
import io.vantage.network.SwitchMove;
import io.vantage.network.topology.SwitchState;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Writes and reads the snapshots of a partition. Equal states produce equal bytes.
 *
 * <p>A snapshot consists of a {@link Header}, records in a fixed order, and an {@link End}. Each is
 * a message of {@link NetworkTypes}, preceded by its length in 4 bytes. Records that exist only in
 * snapshots are defined here.
 */
final class Snapshots {
  private static final RecordCodec CODEC = NetworkTypes.CODEC;
  private static final int BUFFER = 1 << 16;

  private Snapshots() {}

  /**
   * The first record of a snapshot.
   *
   * @param revision the newest revision of a flow rule, group or meter
   */
  record Header(PartitionId partition, long revision) {}

  record Assignment(DatapathId dpid, PartitionId partition) {}

  record Configuration(String key, String value) {}

  /**
   * The offset of a switch's generation IDs. See {@link
   * io.vantage.network.NetworkView#generationOffset}.
   */
  record Generation(DatapathId dpid, long base) {}

  /**
   * The counter of move IDs. This record precedes the moves in progress, and is absent if there has
   * never been a move.
   *
   * @param newest the ID of the newest move
   */
  record Moves(long newest) {}

  /**
   * The counter of entry versions. This record precedes the entries of apps, and is absent if there
   * has never been an entry.
   *
   * @param newest the newest version of an entry
   */
  record States(long newest) {}

  /** A part of a copied switch, as it was received. */
  record Staged(NetworkCommand.StageSwitch part) {}

  /**
   * The last record of a snapshot.
   *
   * @param items the number of preceding records, which reveals a truncated snapshot
   */
  record End(long items) {}

  static void write(PartitionImage image, OutputStream stream) throws IOException {
    write(items(image), stream);
  }

  private static void write(Iterable<Object> all, OutputStream stream) throws IOException {
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream, BUFFER));
    long items = 0;
    for (Object item : all) {
      writeItem(item, out);
      items++;
    }
    writeItem(new End(items), out);
    out.flush();
  }

  private static void writeItem(Object item, DataOutputStream out) throws IOException {
    byte[] bytes = CODEC.encode(item);
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  /** Returns all records of a snapshot, in order. */
  private static Iterable<Object> items(PartitionImage image) {
    SystemStore.Tables system = image.system();
    long newestVersion = image.states().newestVersion();
    return concat(
        List.of(
            List.of(new Header(image.partition(), image.revision())),
            items(system.assignments(), Assignment::new),
            items(system.configuration(), Configuration::new),
            system.drainState().equals(DrainState.NONE) ? List.of() : List.of(system.drainState()),
            items(image.topology().generationOffsets(), Generation::new),
            system.newestMove() > 0 ? List.of(new Moves(system.newestMove())) : List.of(),
            system.moves().values(),
            concat(items(image.moves(), (_, moveState) -> items(moveState))),
            concat(items(image.topology().switches(), (_, sw) -> sw.items())),
            image.topology().hosts(),
            concat(items(image.flows(), (_, table) -> DesiredStore.inOrder(table))),
            concat(items(image.groups(), (_, table) -> table.all())),
            concat(items(image.meters(), (_, table) -> table.all())),
            newestVersion > 0 ? List.of(new States(newestVersion)) : List.of(),
            image.states().entries().values(),
            items(image.epochs(), Fence::new)));
  }

  private static <K, V, T> Iterable<T> items(SortedMap<K, V> map, BiFunction<K, V, T> item) {
    return transform(map.entrySet(), entry -> item.apply(entry.getKey(), entry.getValue()));
  }

  private static Iterable<?> items(MoveState moveState) {
    return moveState instanceof MoveState.Staged staged
        ? transform(staged.parts(), Staged::new)
        : List.of(moveState);
  }

  /**
   * Reads a snapshot into an empty state.
   *
   * @throws IncompatibleUpdateException if the snapshot is damaged, or is of another partition or
   *     version
   */
  static void read(PartitionState empty, InputStream stream) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(stream, BUFFER));
    Loader loader = new Loader(empty);
    long items = 0;
    try {
      Header header = read(in, Header.class);
      if (!header.partition().equals(empty.partition)) {
        throw new IncompatibleUpdateException(
            "a snapshot of partition " + header.partition() + " was given to " + empty.partition);
      }
      empty.revision = header.revision();
      for (items = 1; true; items++) {
        Object item = read(in, Object.class);
        if (item instanceof End end) {
          if (end.items() != items) {
            throw new IncompatibleUpdateException(
                "a snapshot of " + end.items() + " items holds " + items);
          }
          loader.finish();
          return;
        }
        loader.add(item);
      }
    } catch (EOFException e) {
      throw new IncompatibleUpdateException("a snapshot ends after " + items + " items", e);
    }
  }

  private static <T> T read(DataInputStream in, Class<T> kind) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > RecordCodec.MAX_BYTES) {
      throw new IncompatibleUpdateException("a snapshot holds an item of " + length + " bytes");
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return CODEC.decode(bytes, kind);
  }

  /**
   * Adds the records of a snapshot, or of a copied switch, to a partition's state, without checks
   * or events.
   */
  static final class Loader {
    /** Every record type that can be loaded, with its type ID. */
    final List<Type> types = new ArrayList<>();

    private final PartitionState state;
    private final Map<Class<?>, Consumer<Object>> loaders = new HashMap<>();
    private final Map<DatapathId, PartitionId> assignments = new HashMap<>();
    private final Map<String, String> configuration = new TreeMap<>();
    private final Map<DatapathId, SwitchMove> moves = new HashMap<>();
    private final List<SwitchInfo> switches = new ArrayList<>();
    private final TreeBasedTable<DatapathId, ConnectPoint, Port> ports = TreeBasedTable.create();
    private final ListMultimap<DatapathId, Link> links = ArrayListMultimap.create();

    Loader(PartitionState state) {
      this.state = state;
      register(61, Assignment.class, item -> assignments.put(item.dpid(), item.partition()));
      register(62, Configuration.class, item -> configuration.put(item.key(), item.value()));
      register(63, Generation.class, state.topology::restore);
      register(53, Moves.class, item -> state.system.restore(item.newest()));
      register(54, SwitchMove.class, move -> moves.put(move.dpid(), move));
      register(55, MoveState.Owned.class, state.moves::restore);
      register(56, MoveState.Frozen.class, state.moves::restore);
      register(57, MoveState.Gone.class, state.moves::restore);
      register(58, Staged.class, item -> state.moves.restore(item.part()));
      register(59, DrainState.class, state.system::setDrainState);
      register(65, SwitchInfo.class, switches::add);
      register(66, Port.class, port -> ports.put(port.dpid(), port.connectPoint(), port));
      register(67, Link.class, link -> links.put(link.from().dpid(), link));
      register(68, Host.class, state.topology::restore);
      register(69, FlowEntry.class, state.flows::restore);
      register(70, GroupEntry.class, state.groups::restore);
      register(71, MeterEntry.class, state.meters::restore);
      register(73, States.class, item -> state.states.restore(item.newest()));
      register(95, StateEntry.class, state.states::restore);
      register(165, Fence.class, state.fences::raise);
    }

    private <T> void register(int id, Class<T> type, Consumer<T> loader) {
      types.add(new Type(id, type));
      loaders.put(type, item -> loader.accept(type.cast(item)));
    }

    void add(Object item) {
      loaders.getOrDefault(item.getClass(), Loader::refuse).accept(item);
    }

    private static void refuse(Object item) {
      throw new IncompatibleUpdateException("a snapshot does not hold " + item);
    }

    /** Completes the state. Call it after the last record. */
    void finish() {
      for (SwitchInfo sw : switches) {
        state.topology.restore(
            new SwitchState(
                sw,
                ImmutableSortedMap.copyOf(ports.row(sw.id())),
                ImmutableSortedSet.copyOf(links.get(sw.id()))));
      }
      state.system.restore(assignments, configuration, moves); // all empty for a copied switch
    }
  }
}
