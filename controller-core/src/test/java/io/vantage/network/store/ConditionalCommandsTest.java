package io.vantage.network.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.IfRevision;
import io.vantage.network.NetworkCommand.PutGroup;
import io.vantage.network.NetworkCommand.PutMeter;
import io.vantage.network.NetworkCommand.RemoveGroup;
import io.vantage.network.NetworkCommand.RemoveMeter;
import io.vantage.network.NetworkCommand.ReplaceConfiguration;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkCommand.ReportGroups;
import io.vantage.network.NetworkCommand.SetConfiguration;
import io.vantage.network.Receipt;
import io.vantage.network.StaleVersionException;
import io.vantage.network.TestNetwork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConditionalCommandsTest {
  private static final int GROUP = 7;
  private static final int METER = 3;

  private final TestNetwork test = TestNetwork.withPartitions(1);
  private final DatapathId dpid = test.connect(1, PartitionId.data(1), 2);

  @BeforeEach
  void desireAGroupAndAMeter() {
    test.apply(put(GROUP, "first"), new PutMeter(meter(100)));
  }

  @AfterEach
  void close() {
    test.close();
  }

  private PutGroup put(int id, String owner) {
    return new PutGroup(new Group(dpid, id, Group.Type.ALL, List.of(), owner));
  }

  private Meter meter(long rate) {
    return new Meter(dpid, METER, Meter.Unit.KBPS, rate, 0, "test");
  }

  private String owner() {
    return test.view().groups(dpid).get(0).group().owner();
  }

  private long groupRevision() {
    return test.view().groups(dpid).get(0).revision();
  }

  private long meterRevision() {
    return test.view().meters(dpid).get(0).revision();
  }

  private void assertStale(NetworkCommand command, String reason) {
    assertThatThrownBy(() -> test.network().submit(command).join())
        .cause()
        .isInstanceOf(StaleVersionException.class)
        .hasMessage(reason);
  }

  @Test
  void shouldChangeAGroupOnlyIfItHasTheRevisionThatWasSeen() {
    long seen = groupRevision();

    test.apply(new IfRevision(seen, put(GROUP, "second")));

    assertThat(owner()).isEqualTo("second");
    assertThat(groupRevision()).isGreaterThan(seen);
    String reason =
        "group 7 of switch 0000000000000001 now has revision "
            + groupRevision()
            + ", but "
            + seen
            + " was expected";
    assertStale(new IfRevision(seen, put(GROUP, "third")), reason);
    assertStale(new IfRevision(seen, new RemoveGroup(dpid, GROUP)), reason);
    assertThat(owner()).isEqualTo("second");
  }

  @Test
  void shouldChangeAMeterOnlyIfItHasTheRevisionThatWasSeen() {
    long seen = meterRevision();

    test.apply(new IfRevision(seen, new PutMeter(meter(200))));

    assertStale(
        new IfRevision(seen, new PutMeter(meter(300))),
        "meter 3 of switch 0000000000000001 now has revision "
            + meterRevision()
            + ", but "
            + seen
            + " was expected");
    assertThat(test.view().meters(dpid).get(0).meter().rate()).isEqualTo(200);
    test.apply(new IfRevision(meterRevision(), new RemoveMeter(dpid, METER)));
    assertThat(test.view().meters(dpid).get(0).state()).isEqualTo(FlowState.PENDING_REMOVE);
  }

  @Test
  void shouldNotTakeAConfirmationOfTheSwitchForAChange() {
    long seen = groupRevision();
    test.apply(new ReportGroups(dpid, List.of(Report.added(GROUP, seen))));

    test.apply(new IfRevision(seen, new RemoveGroup(dpid, GROUP)));

    assertThat(test.view().groups(dpid).get(0).state()).isEqualTo(FlowState.PENDING_REMOVE);
  }

  @Test
  void shouldChangeWhateverExistsIfAnyRevisionWillDo() {
    test.apply(new IfRevision(0, put(GROUP, "second")));

    assertThat(owner()).isEqualTo("second");
    assertStale(new IfRevision(0, put(8, "new")), "switch 0000000000000001 has no group 8");
    assertStale(
        new IfRevision(0, new RemoveMeter(dpid, 8)), "switch 0000000000000001 has no meter 8");
    assertThat(test.view().groups(dpid)).hasSize(1);
  }

  @Test
  void shouldLetOneOfManyWritersWinThatHaveSeenTheSame() {
    long seen = groupRevision();

    List<CompletableFuture<Receipt>> answers =
        IntStream.range(0, 50)
            .mapToObj(n -> test.network().submit(new IfRevision(seen, put(GROUP, "w" + n))))
            .toList();

    assertThat(answers)
        .filteredOn(answer -> answer.handle((receipt, error) -> error == null).join())
        .hasSize(1);
  }

  @Test
  void shouldReplaceAConfigurationValueOnlyIfItIsAsExpected() {
    test.apply(new SetConfiguration("a", "1"));

    test.apply(new ReplaceConfiguration("a", "1", Optional.of("2")));

    assertStale(new ReplaceConfiguration("a", "1", Optional.of("3")), "the value of a has changed");
    assertStale(new ReplaceConfiguration("a", "1", Optional.empty()), "the value of a has changed");
    assertThat(test.view().configuration()).isEqualTo(Map.of("a", "2"));
    test.apply(new ReplaceConfiguration("a", "2", Optional.empty()));
    assertStale(new ReplaceConfiguration("a", "2", Optional.of("3")), "a has no value any more");
    assertThat(test.view().configuration()).isEmpty();
  }

  @Test
  void shouldRefuseConditionsOnAnythingElse() {
    assertThatThrownBy(() -> new IfRevision(-1, put(GROUP, "x")))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new IfRevision(1, new IfRevision(1, put(GROUP, "x"))))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new IfRevision(1, new NetworkCommand.DisconnectSwitch(dpid)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
