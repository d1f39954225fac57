package io.vantage.apps.intent;

import static io.vantage.path.TopologyBuilder.host;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.path.Constraints;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Reservations;
import java.util.List;
import java.util.Set;

/** Intents, hosts and packets for tests. */
final class Samples {
  static final MatchField IPV4 = MatchField.IPV4;
  static final MatchField SERVER = Field.IP_DST.is(IpPrefix.parse("10.0.0.9"));
  static final Match SELECTOR = Match.of(IPV4, SERVER);

  /** What packets have that {@link #SELECTOR} matches. */
  static final MatchField[] PACKET = {
    IPV4, SERVER, Field.ETH_DST.is(new MacAddress(9)), Field.IP_PROTO.is(6)
  };

  private Samples() {}

  static IntentId id(int number) {
    return new IntentId(number);
  }

  static Intent.PointToPoint pointToPoint(long from, long to, Constraints constraints) {
    return new Intent.PointToPoint(id(1), host(from), host(to), SELECTOR, constraints, false);
  }

  static Intent.PointToPoint pointToPoint(long from, long to) {
    return pointToPoint(from, to, Constraints.NONE);
  }

  static Intent.PointToPoint protectedFrom(long from, long to, Constraints constraints) {
    return new Intent.PointToPoint(id(1), host(from), host(to), SELECTOR, constraints, true);
  }

  static Intent.PointToPoint protectedFrom(long from, long to) {
    return protectedFrom(from, to, Constraints.NONE);
  }

  static Intent.MultiPoint multiPoint(
      Set<ConnectPoint> from, Set<ConnectPoint> to, Constraints constraints) {
    return new Intent.MultiPoint(id(1), from, to, SELECTOR, constraints);
  }

  static HostKey hostId(int number) {
    return new HostKey(new MacAddress(number), 0);
  }

  /** The untagged host with this number as its address. */
  static Host hostAt(int number, ConnectPoint place) {
    return new Host(new MacAddress(number), 0, Set.of(), place, 1);
  }

  static Intent.HostToHost hostToHost(int a, int b, Constraints constraints, boolean protect) {
    return new Intent.HostToHost(id(1), hostId(a), hostId(b), constraints, protect);
  }

  /** What an untagged packet from one host to another has. */
  static MatchField[] packet(int from, int to) {
    return new MatchField[] {
      Field.ETH_DST.is(new MacAddress(to)),
      Field.ETH_SRC.is(new MacAddress(from)),
      MatchField.UNTAGGED,
      IPV4
    };
  }

  static Compilation compile(Intent intent, Topology topology) {
    return compile(intent, topology, Reservations.NONE);
  }

  static Compilation compile(Intent intent, Topology topology, Reservations others) {
    return IntentCompiler.compile(
        "test", intent, List.of(), topology, LinkMetrics.unmeasured(topology), others, Set.of());
  }

  static Compilation.Installable installed(Compilation compilation) {
    assertThat(compilation).isInstanceOf(Compilation.Installable.class);
    return (Compilation.Installable) compilation;
  }

  static Compilation.Installable installed(Intent intent, Topology topology) {
    return installed(compile(intent, topology));
  }
}
