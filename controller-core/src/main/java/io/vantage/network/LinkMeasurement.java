package io.vantage.network;

import com.google.common.primitives.Ints;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The measured latency and load of a link. The master of the switch where the link ends stores them
 * in the replicated state, as one entry for all links of that switch. Apps read them through {@code
 * LinkMetrics}.
 *
 * @param latencyMicros the one-way delay, as the mean of both directions
 * @param loadKbps the traffic in the link's direction
 * @param fitsTwoTags whether a probe of {@link #MTU_FOR_TWO_TAGS} has crossed the link
 */
public record LinkMeasurement(Link link, long latencyMicros, long loadKbps, boolean fitsTwoTags) {
  /** The MTU that a full-size frame needs with two VLAN tags. The first tag does not count. */
  public static final int MTU_FOR_TWO_TAGS = 1504;

  /** No more links of one switch fit into an entry. */
  public static final int MAX_PER_SWITCH = 512;

  private static final String COLLECTION = StateKey.ofMap("links");
  private static final int BYTES = 2 * Long.BYTES + 4 * Integer.BYTES;

  /**
   * Returns the stored measurements of the links that end at a switch. Some of these links may be
   * gone.
   */
  public static Map<Link, LinkMeasurement> endingAt(DatapathId dpid, NetworkView view) {
    Map<Link, LinkMeasurement> all = new HashMap<>();
    ByteBuffer in =
        ByteBuffer.wrap(
            Base64.getDecoder().decode(view.state(key(dpid)).map(StateEntry::value).orElse("")));
    while (in.remaining() >= BYTES) {
      Link link =
          new Link(
              new ConnectPoint(new DatapathId(in.getLong()), in.getInt()),
              new ConnectPoint(dpid, in.getInt()));
      long latency = in.getLong();
      boolean fitsTwoTags = in.getInt() != 0;
      all.put(link, new LinkMeasurement(link, latency, in.getInt(), fitsTwoTags));
    }
    return all;
  }

  /** Returns the command that replaces the measurements of the links that end at a switch. */
  public static NetworkCommand put(DatapathId dpid, List<LinkMeasurement> all, NetworkView view) {
    ByteBuffer out = ByteBuffer.allocate(BYTES * all.size());
    for (LinkMeasurement each : all) {
      out.putLong(each.link.from().dpid().value())
          .putInt(each.link.from().port())
          .putInt(each.link.to().port());
      out.putLong(each.latencyMicros)
          .putInt(each.fitsTwoTags ? 1 : 0)
          .putInt(Ints.saturatedCast(each.loadKbps));
    }
    return new PutState(
        view.partitionOf(key(dpid)),
        key(dpid),
        Base64.getEncoder().encodeToString(out.array()),
        PutState.ANY_VERSION);
  }

  /** Returns the command that removes the measurements of a switch. */
  public static NetworkCommand remove(DatapathId dpid, NetworkView view) {
    return new RemoveState(view.partitionOf(key(dpid)), key(dpid), PutState.ANY_VERSION);
  }

  /** Returns whether an event reports new measurements. */
  public static boolean isChangedBy(NetworkEvent event) {
    return event instanceof NetworkEvent.StateChanged changed
        && changed.entry().key().app().equals(StateKey.CORE)
        && changed.entry().key().collection().equals(COLLECTION);
  }

  private static StateKey key(DatapathId dpid) {
    return new StateKey(StateKey.CORE, COLLECTION, dpid.toString());
  }
}
