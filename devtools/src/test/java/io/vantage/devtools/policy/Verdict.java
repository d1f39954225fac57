package io.vantage.devtools.policy;

import io.vantage.devtools.policy.Model.Audience;
import io.vantage.devtools.policy.Model.Header;
import io.vantage.devtools.policy.Model.Lines;
import io.vantage.devtools.policy.Model.Redirect;
import io.vantage.devtools.policy.Model.Station;
import io.vantage.devtools.policy.Model.Zones;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares the fate of a packet with the versions of each setting that may have applied to it: the
 * old and the new one during a change, else just one. Apps change independently of each other.
 *
 * @param services each a list of backends
 * @param intents each the intent for the packet, if any
 */
record Verdict(
    Packet packet,
    List<Lines> acls,
    List<Lines> limits,
    List<Zones> segments,
    List<List<Station>> services,
    List<Optional<Redirect>> intents) {

  /** Returns how the packet has got where no version lets it go. */
  Optional<String> leak() {
    Header header = packet.header;
    for (Packet.Arrival arrival : packet.arrivals) {
      Station at = arrival.at();
      if (segments.stream().noneMatch(zones -> zones.carries(header.from(), at, arrival.tag()))) {
        return Optional.of("left its segment, or has the wrong tag, at " + at);
      } else if (acls.stream().noneMatch(acl -> acl.allows(header))) {
        return Optional.of("passed the access list");
      } else if (isAlwaysOverLimit(header.from().dpid(), header)) {
        return Optional.of("passed a limit at its first switch");
      } else if (isServedBy(at) && services.stream().noneMatch(backends -> backends.contains(at))) {
        return Optional.of("went to a host that is no backend");
      } else if (isServedBy(at)
          && acls.stream().noneMatch(acl -> acl.allows(header.rewrittenTo(at)))) {
        return Optional.of("passed the access list by way of the service");
      }
    }
    Optional<Station> taker = header.to().filter(to -> packet.takenBy(to) > 0);
    if (taker.isPresent()
        && !isFragmentOfChangingIntent()
        && intents.stream()
            .allMatch(intent -> intent.filter(to -> !to.to().equals(taker.get())).isPresent())) {
      return Optional.of("ignored an intent");
    }
    // The controller sends the first packets of a pair past the tables of the last switch.
    return taker
        .filter(to -> packet.switches.contains(to.dpid()) && isAlwaysOverLimit(to.dpid(), header))
        .map(to -> "passed a limit at its last switch");
  }

  private boolean isServedBy(Station station) {
    return packet.header.audience() == Audience.SERVICE && packet.addressed.contains(station);
  }

  /** Returns who has got the packet twice, other than by a flood for an unknown host. */
  Optional<String> duplicate() {
    if (packet.header.audience() == Audience.HOST && segments.size() > 1) {
      return Optional.empty(); // The receiver is unknown in its new segment at first (ADR 57).
    }
    boolean isForAll = packet.header.to().isEmpty() && packet.header.audience() != Audience.SERVICE;
    return Model.STATIONS.stream()
        .filter(station ->
            (isForAll || packet.addressed.contains(station)) && packet.takenBy(station) > 1)
        .findFirst()
        .map(station -> "arrived twice at " + station);
  }

  private boolean isAlwaysOverLimit(int dpid, Header header) {
    return limits.stream().noneMatch(lines -> lines.admitsAt(dpid, header));
  }

  /** Returns whom the packet has missed, although all versions let it arrive. */
  Optional<String> loss() {
    Header header = packet.header;

    if (!passes(header) || isFragmentOfChangingIntent() || mayLoseItsFirstFragment()) {
      return Optional.empty();
    }
    return switch (header.audience()) {
      case HOST -> {
        List<Station> takers =
            intents.stream()
                .map(intent -> intent.map(Redirect::to).or(header::to).orElseThrow())
                .toList();
        yield missed(takers);
      }
      case BROADCAST, MULTICAST ->
          Model.STATIONS.stream()
              .filter(other -> !other.equals(header.from()))
              // The access list applies again at each receiver, as if the frame were for it.
              .filter(other -> acls.stream().allMatch(acl -> acl.allows(header.rewrittenTo(other))))
              .flatMap(other -> missed(List.of(other)).stream())
              .findFirst();
      case SERVICE -> {
        List<Station> backends = services.stream().flatMap(List::stream).toList();
        boolean serves =
            services.stream().noneMatch(List::isEmpty)
                && segments.size() == 1 // a backend that comes back from a segment is checked first
                && segments.get(0).isOutside(header.from())
                && backends.stream()
                    .allMatch(
                        each -> !each.equals(header.from()) && passes(header.rewrittenTo(each)));
        boolean isServed = !packet.addressed.isEmpty() && backends.containsAll(packet.addressed);
        boolean areOutside = backends.stream().allMatch(segments.get(0)::isOutside);
        yield serves && areOutside && !isServed
            ? Optional.of("was not served by " + backends)
            : Optional.empty();
      }
    };
  }

  /** A known gap: the rules for fragments follow those of an intent a moment later. */
  private boolean isFragmentOfChangingIntent() {
    return packet.isFragment && intents.size() > 1;
  }

  /** A documented limit of multipath: IPv6 fragments may part where no policy labels them yet. */
  private boolean mayLoseItsFirstFragment() {
    return packet.isFragment && !packet.header.v4() && (acls.size() > 1 || limits.size() > 1);
  }

  private boolean passes(Header header) {
    return acls.stream().allMatch(acl -> acl.allows(header))
        && limits.stream()
            .allMatch(
                lines -> packet.switches.stream().allMatch(dpid -> lines.admitsAt(dpid, header)));
  }

  /** One of some stations must have the packet, if it may reach each of them. */
  private Optional<String> missed(List<Station> stations) {
    Station from = packet.header.from();
    boolean reachesAll =
        stations.stream()
            .allMatch(to -> segments.stream().allMatch(zones -> zones.joins(from, to)));
    boolean isTaken = stations.stream().anyMatch(to -> packet.takenBy(to) > 0);
    return reachesAll && !isTaken ? Optional.of("did not reach " + stations) : Optional.empty();
  }

  /** Returns whether more than one version of some setting may have applied. */
  boolean isDuringChange() {
    return Stream.of(acls, limits, segments, services, intents)
        .anyMatch(versions -> versions.size() > 1);
  }
}
