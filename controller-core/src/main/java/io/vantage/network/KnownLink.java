package io.vantage.network;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import java.util.List;
import java.util.Optional;

/**
 * A link that has worked in both directions, as {@link KnownLinks} records it. It is stored as an
 * entry of the app {@link StateKey#CORE}.
 *
 * @param link the direction that starts at the smaller port
 * @param from the MAC address of its first port, which changes if the port is replaced
 * @param failedMillis the wall-clock time of the failure, or 0 while the link works
 * @param version the version of its entry
 */
public record KnownLink(
    Link link, MacAddress from, MacAddress to, long failedMillis, long version) {
  public static final String COLLECTION = StateKey.ofMap("known-links");

  /** Reads an entry. A damaged one counts as absent. */
  public static Optional<KnownLink> of(StateEntry entry) {
    try {
      List<String> words = Splitter.on(' ').splitToList(entry.value());
      return linkOf(entry.key())
          .filter(_ -> words.size() == 3)
          .map(link ->
              new KnownLink(
                  link,
                  MacAddress.parse(words.get(0)),
                  MacAddress.parse(words.get(1)),
                  Long.parseLong(words.get(2)),
                  entry.version()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  public static boolean isStoredAt(StateKey key) {
    return key.app().equals(StateKey.CORE) && key.collection().equals(COLLECTION);
  }

  /** Returns the key of the entry for both directions of a link. */
  static StateKey keyOf(Link link) {
    Link first = link.startsAtSmallerPort() ? link : link.reversed();
    return new StateKey(
        StateKey.CORE,
        COLLECTION,
        Joiner.on('/')
            .join(first.from().dpid(), first.from().port(), first.to().dpid(), first.to().port()));
  }

  /** Returns the link of a key, if {@link #keyOf} has built it. */
  public static Optional<Link> linkOf(StateKey key) {
    try {
      return Optional.of(key)
          .filter(KnownLink::isStoredAt)
          .map(own -> Splitter.on('/').splitToList(own.key()))
          .filter(parts -> parts.size() == 4)
          .map(parts -> new Link(port(parts.subList(0, 2)), port(parts.subList(2, 4))));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static ConnectPoint port(List<String> parts) {
    return new ConnectPoint(DatapathId.parse(parts.get(0)), Integer.parseInt(parts.get(1)));
  }

  /** Returns the command that stores this record, unless its entry has another version by then. */
  NetworkCommand put(NetworkView view) {
    StateKey key = keyOf(link);
    return new NetworkCommand.PutState(
        view.partitionOf(key), key, from + " " + to + " " + failedMillis, version);
  }
}
