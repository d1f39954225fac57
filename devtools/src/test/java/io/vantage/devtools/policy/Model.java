package io.vantage.devtools.policy;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the documentation says that settings mean, for a ring of four switches. Knows nothing of
 * rules, tables or tags inside the network.
 */
final class Model {
  static final int SWITCHES = 4;
  static final int TRUNK_VLAN = 10;
  static final int SERVICE_PORT = 80;
  static final int FIRST_INTENT_PORT = 9000;
  static final int INTENTS = 2;

  /** Two at each switch; then two that send and take only tagged frames. */
  static final List<Station> STATIONS = IntStream.range(0, 10).mapToObj(Station::new).toList();

  static final List<Station> UNTAGGED = STATIONS.subList(0, 8);

  private Model() {}

  static <T> T pick(SplittableRandom random, List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** A host with an IPv4 and an IPv6 address. */
  record Station(int number) {
    int tag() {
      return number < 8 ? 0 : TRUNK_VLAN;
    }

    int dpid() {
      return number < 8 ? 1 + number / 2 : 2 * number - 15;
    }

    int port() {
      return number < 8 ? 1 + number % 2 : 5;
    }

    ConnectPoint place() {
      return new ConnectPoint(new DatapathId(dpid()), port());
    }

    MacAddress mac() {
      return new MacAddress(1 + number);
    }

    InetAddress address(boolean v4) {
      return InetAddresses.forString((v4 ? "10.0.0." : "fd00::") + (1 + number));
    }

    @Override
    public String toString() {
      return "h" + (1 + number);
    }
  }

  /** Whom a packet is for, other than one host. */
  enum Audience {
    HOST,
    BROADCAST,
    MULTICAST,
    SERVICE
  }

  /**
   * The header of a packet.
   *
   * @param protocol as in settings; "other" is not IP
   */
  record Header(
      Station from,
      Audience audience,
      Optional<Station> to,
      boolean v4,
      String protocol,
      int port) {
    Header rewrittenTo(Station backend) {
      return new Header(from, Audience.HOST, Optional.of(backend), v4, protocol, port);
    }
  }

  /** A way to name a host, or some addresses. */
  record Name(Station station, Form form) {
    enum Form {
      IPV4,
      IPV6,
      MAC,
      ONE_ADDRESS,
      FOUR_ADDRESSES
    }

    static Name draw(SplittableRandom random) {
      return new Name(pick(random, STATIONS), pick(random, List.of(Form.values())));
    }

    boolean isHost() {
      return form.compareTo(Form.MAC) <= 0;
    }

    boolean covers(Optional<Station> end, boolean v4) {
      return form == Form.FOUR_ADDRESSES
          ? v4
              && end.filter(other -> (1 + other.number) / 4 == (1 + station.number) / 4).isPresent()
          : (v4 || isHost()) && end.equals(Optional.of(station));
    }

    @Override
    public String toString() {
      String address = InetAddresses.toAddrString(station.address(form != Form.IPV6));
      return switch (form) {
        case IPV4, IPV6 -> address;
        case MAC -> station.mac().toString();
        case ONE_ADDRESS -> address + "/32";
        case FOUR_ADDRESSES -> address + "/30";
      };
    }
  }

  /** The traffic of a line; {@code src} stands for either end if {@code either} is set. */
  record Selection(
      Optional<Name> src, Optional<Name> dst, boolean either, String protocol, int port) {
    static Selection draw(SplittableRandom random) {
      int ends = random.nextInt(5);
      String protocol =
          pick(random, ends == 0 ? List.of("tcp", "udp") : List.of("", "", "tcp", "udp", "udp"));
      return new Selection(
          Optional.of(Name.draw(random)).filter(any -> ends == 1 || ends >= 3),
          Optional.of(Name.draw(random)).filter(any -> ends == 2 || ends == 3),
          ends == 4,
          protocol,
          protocol.isEmpty() ? 0 : pick(random, List.of(0, 53, SERVICE_PORT)));
    }

    boolean selects(Header packet) {
      Optional<Station> from = Optional.of(packet.from);
      return !packet.protocol.equals("other")
          && (protocol.isEmpty() || protocol.equals(packet.protocol))
          && (port == 0 || port == packet.port)
          && (joins(from, packet.to, packet.v4) || (either && joins(packet.to, from, packet.v4)));
    }

    private boolean joins(Optional<Station> from, Optional<Station> to, boolean v4) {
      return src.map(name -> name.covers(from, v4)).orElse(true)
          && dst.map(name -> name.covers(to, v4)).orElse(true);
    }

    @Override
    public String toString() {
      return src.map(name -> (!either ? " src=" : name.isHost() ? " host=" : " ip=") + name)
              .orElse("")
          + dst.map(name -> " dst=" + name).orElse("")
          + (protocol.isEmpty() ? "" : " proto=" + protocol)
          + (port == 0 ? "" : " dport=" + port);
    }
  }

  /** A line of an access list, or a limit that lets all of its packets pass, or none. */
  record Line(boolean passes, Selection traffic) {}

  /** Lines of which the first matching one applies. */
  record Lines(List<Line> lines) {
    /** Inserts, removes, moves or flips some lines. */
    Lines changed(SplittableRandom random, int passingPercent) {
      List<Line> next = new ArrayList<>(lines);
      for (int edits = 1 + random.nextInt(lines.isEmpty() ? 12 : 5); edits > 0; edits--) {
        int edit = next.isEmpty() ? 0 : random.nextInt(5);
        Line line =
            edit < 2
                ? new Line(random.nextInt(100) < passingPercent, Selection.draw(random))
                : next.remove(random.nextInt(next.size()));
        if (edit != 2) {
          next.add(
              random.nextInt(next.size() + 1),
              edit == 3 ? new Line(!line.passes, line.traffic) : line);
        }
      }
      return new Lines(next);
    }

    boolean allows(Header packet) {
      return first(lines.stream(), packet);
    }

    /** The limit of a host is at its switch, all others are at every switch. */
    boolean admitsAt(int dpid, Header packet) {
      return first(
          lines.stream()
              .filter(line ->
                  !line.traffic.either
                      || !line.traffic.src.orElseThrow().isHost()
                      || line.traffic.src.orElseThrow().station.dpid() == dpid),
          packet);
    }

    private static boolean first(Stream<Line> lines, Header packet) {
      return lines
          .filter(line -> line.traffic.selects(packet))
          .findFirst()
          .map(Line::passes)
          .orElse(true);
    }

    /** Hosts answer the controller's probes for their IPv6 addresses. */
    List<String> asRules() {
      return Stream.concat(
              Stream.of("allow proto=icmpv6"),
              lines.stream().map(line -> (line.passes ? "allow" : "deny") + line.traffic))
          .toList();
    }

    List<String> asLimits() {
      return Stream.concat(
              Stream.of("proto=icmpv6 kbps=100000000"),
              lines.stream()
                  .map(line -> (line.passes ? "kbps=100000000" : "kbps=1 burst=1") + line.traffic))
          .toList();
    }
  }

  /**
   * Segments.
   *
   * @param vlans the VLAN of each station; 0 outside all segments
   * @param byMac whether a station is listed by its address rather than its port
   */
  record Zones(List<Integer> vlans, List<Boolean> byMac) {
    static final Zones NONE = new Zones(Collections.nCopies(10, 0), Collections.nCopies(10, false));
    private static final List<Integer> IDS = List.of(0, TRUNK_VLAN, 20, 30);

    /** Moves one station, swaps two VLAN IDs, draws everything anew, or removes all segments. */
    Zones changed(SplittableRandom random) {
      List<Integer> next = new ArrayList<>(vlans);
      List<Boolean> listed = new ArrayList<>(byMac);
      int edit = equals(NONE) ? 2 : random.nextInt(7);
      int one = pick(random, IDS);
      int other = pick(random, IDS);
      int moved = random.nextInt(STATIONS.size());
      for (Station station : STATIONS) {
        int at = station.number;
        if (edit == 2 || edit == 3 || (edit < 2 && at == moved)) {
          next.set(at, pick(random, station.tag() == 0 ? IDS : IDS.subList(0, 2)));
          listed.set(at, station.tag() == 0 && random.nextInt(3) == 0);
        } else if (edit > 3 && station.tag() == 0) {
          next.set(at, vlans.get(at) == one ? other : vlans.get(at) == other ? one : vlans.get(at));
        }
      }
      return edit == 6 ? NONE : new Zones(next, listed);
    }

    private int of(Station station) {
      return vlans.get(station.number);
    }

    boolean isOutside(Station station) {
      return of(station) == 0 && station.tag() == 0;
    }

    /** Returns whether a frame of one station may be on the wire of another with this tag. */
    boolean carries(Station from, Station to, int tag) {
      if (of(from) != 0) {
        return of(to) == of(from) && tag == to.tag();
      }
      boolean isForged = from.tag() != 0 && vlans.contains(from.tag());
      return !isForged && tag == from.tag() && (of(to) == 0 || to.tag() != 0);
    }

    boolean joins(Station from, Station to) {
      return carries(from, to, to.tag());
    }

    List<String> asLines() {
      Function<Station, String> port = station -> station.dpid() + "/" + station.port();
      List<String> lines = new ArrayList<>();
      for (int vlan : IDS.subList(1, IDS.size())) {
        List<Station> members = STATIONS.stream().filter(station -> of(station) == vlan).toList();
        String line =
            list(
                    " ports=",
                    members.stream()
                        .filter(each -> each.tag() == 0 && !byMac.get(each.number))
                        .map(port))
                + list(
                    " hosts=",
                    members.stream()
                        .filter(each -> byMac.get(each.number))
                        .map(each -> each.mac().toString()))
                + list(" trunks=", members.stream().filter(each -> each.tag() != 0).map(port));
        if (!line.isEmpty()) {
          lines.add("v" + vlan + " vlan=" + vlan + line);
        }
      }
      return lines;
    }

    private static String list(String key, Stream<String> values) {
      String all = values.collect(Collectors.joining(","));
      return all.isEmpty() ? "" : key + all;
    }
  }

  /** An intent: one station's UDP packets over IPv4 to one port leave by the port of another. */
  record Redirect(Station from, int port, Station to) {
    boolean takes(Header packet) {
      return packet.from.equals(from)
          && packet.v4
          && packet.protocol.equals("udp")
          && packet.port == port;
    }
  }
}
