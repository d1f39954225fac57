package io.vantage.network.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.codec.IncompatibleUpdateException;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.cluster.fake.FakeCluster;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.SampleMatch;
import io.vantage.network.NetworkCommand;
import io.vantage.network.SwitchImage;
import io.vantage.network.TestNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class NetworkTypesTest {
  private static final RecordCodec CODEC = NetworkTypes.CODEC;

  static List<NetworkCommand> commands() {
    return SampleCommands.all();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void shouldReadWhatItWrote(NetworkCommand command) {
    byte[] bytes = CODEC.encode(command);

    assertThat(CODEC.decode(bytes, NetworkCommand.class)).isEqualTo(command);
    assertThat(bytes[0]).isEqualTo((byte) NetworkTypes.VERSION);
  }

  @ParameterizedTest
  @EnumSource
  void shouldReadAMatchOnEachField(Field field) {
    DatapathId dpid = new DatapathId(1);
    FlowKey key = new FlowKey(dpid, 0, 1, SampleMatch.on(field));
    shouldReadWhatItWrote(new NetworkCommand.RemoveFlows(dpid, List.of(key)));
  }

  /** A host can claim both addresses; a command that cannot be read stops all replicas. */
  @Test
  void shouldDistinguishAnAddressFromTheSameOneMappedIntoIpv6() throws IOException {
    InetAddress plain = InetAddress.getByName("10.0.0.1");
    byte[] bytes = HexFormat.of().parseHex("00000000000000000000ffff0a000001");
    InetAddress mapped = Inet6Address.getByAddress(null, bytes, -1);
    DatapathId dpid = new DatapathId(1);
    Set<InetAddress> both = Set.of(plain, mapped);
    Host host = new Host(new MacAddress(1), 0, both, new ConnectPoint(dpid, 1), 0);
    FlowRule.Builder rule = FlowRule.on(dpid).table(0);
    for (int length : List.of(128, 120)) {
      MatchField from = Field.IP_SRC.is(new IpPrefix(mapped, length));
      rule.match(MatchField.IPV6, from);
      shouldReadWhatItWrote(new NetworkCommand.AddFlows(dpid, List.of(rule.build())));
    }
    shouldReadWhatItWrote(new NetworkCommand.UpdateHost(host));
  }

  /**
   * The bytes of each command, as they stand in logs on disk. If this fails, the format has
   * changed: old logs could not be read any more, so give it a new version rather than new bytes.
   */
  @Test
  void shouldKeepTheBytesThatAreInLogs() throws IOException {
    assertThat(commands().stream().map(NetworkTypesTest::line))
        .containsExactlyElementsOf(resource("commands-v4.txt"));
  }

  @Test
  void shouldReadTheCommandsOfThePreviousVersion() throws IOException {
    assertThat(resource("commands-v3.txt"))
        .map(line ->
            CODEC.decode(HexFormat.of().parseHex(line.split(" ", 2)[1]), NetworkCommand.class))
        .isSubsetOf(commands());
  }

  /** Likewise for the snapshots of a system and a data partition, and for a refusal. */
  @Test
  void shouldKeepTheBytesThatAreInSnapshots() throws IOException {
    LocalView view = new LocalView(FakeCluster.partitionIds(1));
    List<String> lines = new ArrayList<>();
    for (PartitionId partition : FakeCluster.partitionIds(1)) {
      NetworkStateMachine machine = view.stateMachine(partition);
      for (NetworkCommand command : SampleCommands.settled()) {
        boolean fits = partition.isSystem() == command instanceof NetworkCommand.ForSystem;
        if (fits && !command.getClass().getSimpleName().startsWith("Remove")) {
          machine.apply(1, 3, 0, CODEC.encode(command));
        }
      }
      ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
      machine.capture().writeTo(snapshot);
      lines.add(partition + " " + HexFormat.of().formatHex(snapshot.toByteArray()));
    }
    byte[] rejected = CODEC.encode(new CommandResult.Rejected("no"));
    lines.add("Rejected " + HexFormat.of().formatHex(rejected));

    assertThat(lines).containsExactlyElementsOf(resource("snapshots-v4.txt"));
  }

  /** Likewise in the middle of moves: one leaves, one comes, one has gone, one has come. */
  @Test
  void shouldKeepTheBytesThatAreInSnapshotsOfMoves() throws IOException {
    DatapathId leaves = new DatapathId(1);
    DatapathId comes = new DatapathId(2);
    DatapathId gone = new DatapathId(3);
    DatapathId come = new DatapathId(4);
    PartitionId p1 = PartitionId.data(1);
    List<NetworkCommand> system =
        List.of(
            new NetworkCommand.AssignSwitch(leaves, p1),
            new NetworkCommand.AssignSwitch(gone, p1),
            new NetworkCommand.BeginMove(leaves, PartitionId.data(2)),
            new NetworkCommand.BeginMove(gone, PartitionId.data(2)),
            new NetworkCommand.DecideMove(gone, 2, false, "no leader"));
    List<NetworkCommand> data =
        List.of(
            TestNetwork.connectCommand(leaves, 1),
            new NetworkCommand.FreezeSwitch(leaves, 5),
            new NetworkCommand.StageSwitch(comes, 6, 1, 0, false, SwitchImage.EMPTY),
            new NetworkCommand.StageSwitch(comes, 6, 1, 1, true, SwitchImage.EMPTY),
            new NetworkCommand.UnstageSwitch(gone, 7),
            new NetworkCommand.StageSwitch(come, 8, 1, 0, true, SwitchImage.EMPTY),
            new NetworkCommand.ActivateSwitch(come, 8, 40));

    assertThat(List.of(snapshot(PartitionId.SYSTEM, system), snapshot(p1, data)))
        .containsExactlyElementsOf(resource("snapshots-moves-v4.txt"));
  }

  /** Likewise with what apps keep. */
  @Test
  void shouldKeepTheBytesThatAreInSnapshotsOfAppState() throws IOException {
    List<NetworkCommand> kept = SampleCommands.states().subList(0, 3);
    assertThat(List.of(snapshot(PartitionId.data(1), kept)))
        .containsExactlyElementsOf(resource("snapshots-states-v4.txt"));
  }

  /** The snapshot after some commands, which it must restore. */
  private static String snapshot(PartitionId partition, List<NetworkCommand> commands)
      throws IOException {
    NetworkStateMachine machine =
        new LocalView(FakeCluster.partitionIds(1)).stateMachine(partition);
    commands.forEach(command -> machine.apply(1, 3, 0, CODEC.encode(command)));
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    machine.capture().writeTo(written);
    NetworkStateMachine copy = new LocalView(FakeCluster.partitionIds(1)).stateMachine(partition);
    copy.restore(1, new ByteArrayInputStream(written.toByteArray()));
    ByteArrayOutputStream again = new ByteArrayOutputStream();
    copy.capture().writeTo(again);
    assertThat(again.toByteArray()).isEqualTo(written.toByteArray());
    return partition + " " + HexFormat.of().formatHex(written.toByteArray());
  }

  private List<String> resource(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }

  private static String line(NetworkCommand command) {
    return command.getClass().getSimpleName()
        + " "
        + HexFormat.of().formatHex(CODEC.encode(command));
  }

  @Test
  void shouldHaveASampleOfEveryCommandAndAction() {
    Set<String> kinds =
        Stream.of(
                NetworkCommand.ForSwitch.class,
                NetworkCommand.ForSystem.class,
                NetworkCommand.ForMove.class,
                NetworkCommand.ForPartition.class,
                Action.class)
            .flatMap(kind -> Arrays.stream(kind.getPermittedSubclasses()))
            .filter(Class::isRecord)
            .map(Class::getSimpleName)
            .collect(toCollection(TreeSet::new));
    String samples = commands().toString();

    assertThat(kinds).hasSizeGreaterThan(30);
    assertThat(kinds)
        .allSatisfy(kind ->
            assertThat(Pattern.compile("\\b" + kind + "\\[").matcher(samples).find())
                .as(kind)
                .isTrue());
  }

  @Test
  void shouldNameTheVersionItMetAndTheOneItSupports() {
    byte[] bytes = CODEC.encode(commands().get(0));
    bytes[0] = 9;

    assertThatThrownBy(() -> CODEC.decode(bytes, NetworkCommand.class))
        .isInstanceOf(IncompatibleUpdateException.class)
        .hasMessageContaining("version 9")
        .hasMessageContaining("only version 4");
  }

  @Test
  void shouldNameAnUnknownTypeAndTheKnownOnes() {
    byte[] bytes = CODEC.encode(new NetworkCommand.RemoveConfiguration("x"));
    bytes[1] = 119 + 2; // Kryo writes type numbers two higher

    assertThatThrownBy(() -> CODEC.decode(bytes, NetworkCommand.class))
        .isInstanceOf(IncompatibleUpdateException.class)
        .hasMessageContaining("type id 119")
        .hasMessageContaining("13 RemoveConfiguration");
  }

  @Test
  void shouldRefuseAnotherKindThanExpected() {
    byte[] bytes = CODEC.encode(new CommandResult.Rejected("no"));

    assertThatThrownBy(() -> CODEC.decode(bytes, NetworkCommand.class))
        .isInstanceOf(IncompatibleUpdateException.class)
        .hasMessageContaining("Rejected")
        .hasMessageContaining("NetworkCommand");
  }

  @Test
  void shouldRefuseAnEmptyMessage() {
    assertThatThrownBy(() -> CODEC.decode(new byte[0], NetworkCommand.class))
        .isInstanceOf(IncompatibleUpdateException.class);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void shouldRefuseWhatIsCutOrTooLong(NetworkCommand command) {
    byte[] bytes = CODEC.encode(command);

    for (int length = 0; length <= bytes.length + 1; length++) {
      if (length != bytes.length) {
        byte[] wrong = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> CODEC.decode(wrong, NetworkCommand.class))
            .as("%d of %d bytes", length, bytes.length)
            .isInstanceOf(IncompatibleUpdateException.class);
      }
    }
  }

  @RepeatedTest(5)
  void shouldAnswerGarbageWithACommandOrARefusalOnly(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    List<byte[]> valid = commands().stream().map(CODEC::encode).toList();
    int refused = 0;
    for (int round = 0; round < 2000; round++) {
      byte[] bytes = valid.get(random.nextInt(valid.size())).clone();
      for (int change = random.nextInt(4); change >= 0; change--) {
        bytes[1 + random.nextInt(bytes.length - 1)] = (byte) random.nextInt();
      }
      refused += isRefused(bytes) ? 1 : 0;
      byte[] noise = new byte[2 + random.nextInt(64)];
      random.nextBytes(noise);
      noise[0] = NetworkTypes.VERSION;
      refused += isRefused(noise) ? 1 : 0;
    }

    assertThat(refused).as("seed %d", repetition.getCurrentRepetition()).isGreaterThan(1000);
  }

  /** Any other exception than the refusal fails the test. */
  private static boolean isRefused(byte[] bytes) {
    try {
      CODEC.decode(bytes, NetworkCommand.class);
      return false;
    } catch (IncompatibleUpdateException e) {
      assertThat(e).hasMessageMatching("(?s).{10,8000}");
      return true;
    }
  }

  @Test
  void shouldServeManyThreadsAtOnce() {
    List<NetworkCommand> commands = commands();
    long wrong =
        java.util.stream.IntStream.range(0, 5_000)
            .parallel()
            .mapToObj(i -> commands.get(i % commands.size()))
            .filter(c -> !CODEC.decode(CODEC.encode(c), NetworkCommand.class).equals(c))
            .count();

    assertThat(wrong).isZero();
  }
}
