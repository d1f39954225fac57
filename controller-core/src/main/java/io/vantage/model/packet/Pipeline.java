package io.vantage.model.packet;

import io.vantage.model.Action;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Match;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Runs one frame through the tables, actions and groups of a switch (OpenFlow 1.3, section 5.1). As
 * in Open vSwitch, any action list may set the metadata and send the frame to the first table
 * again. Queues have no effect. Not thread-safe.
 */
public final class Pipeline {
  /** The maximum nesting depth of groups and resubmissions. A deeper frame is dropped. */
  private static final int MAX_DEPTH = 8;

  /** The tables and ports of the switch that the frame passes through. */
  public interface Tables {
    /**
     * Returns the matching rule with the highest priority. If there is none, the frame is dropped.
     */
    Optional<FlowRule> lookup(int table, PacketFields packet);

    /** Returns the buckets of a group that the frame takes. */
    List<Group.Bucket> buckets(int group, byte[] frame);

    /** Returns whether a meter lets the frame pass. */
    default boolean admits(int meter, byte[] frame) {
      return true;
    }

    /** Returns the ports for flooding. */
    Collection<Integer> ports();

    void transmit(int port, byte[] frame);

    /**
     * Sends a frame to the controller.
     *
     * @param rule the rule that sends it, or empty for a packet-out
     * @param reason the reason as in {@link PacketIn}
     */
    void packetIn(int inPort, Optional<FlowRule> rule, int reason, byte[] frame);
  }

  private final Tables tables;
  private final int inPort;
  private byte[] frame;
  private long metadata;
  private Optional<FlowRule> rule = Optional.empty();
  private int depth;
  private boolean dropped;

  /**
   * Creates the pipeline for one frame.
   *
   * @param inPort the port on which the frame arrived, or {@link PortNumbers#CONTROLLER}
   */
  public Pipeline(Tables tables, int inPort, byte[] frame) {
    this.tables = tables;
    this.inPort = inPort;
    this.frame = frame;
  }

  /** Returns an independent copy of the current state, one nesting level deeper. */
  private Pipeline copy() {
    Pipeline copy = new Pipeline(tables, inPort, frame);
    copy.metadata = metadata;
    copy.rule = rule;
    copy.depth = depth + 1;
    copy.dropped = depth == MAX_DEPTH;
    return copy;
  }

  /** Runs the frame through the tables, starting with table 0. */
  public void run() {
    OptionalInt next = OptionalInt.of(0);
    while (next.isPresent() && !dropped) {
      rule = tables.lookup(next.getAsInt(), packet());
      if (rule.isEmpty()) {
        return;
      }
      rule.get().meter().ifPresent(meter -> dropped = !tables.admits(meter, frame));
      apply(rule.get().actions());
      next = rule.get().gotoTable();
    }
  }

  private PacketFields packet() {
    return new PacketFields(inPort, metadata, frame);
  }

  /** Applies actions to the frame, as a packet-out does. */
  public void apply(List<Action> actions) {
    for (Action action : actions) {
      if (!dropped) {
        apply(action);
      }
    }
  }

  private void apply(Action action) {
    if (action instanceof Action.Output output) {
      output(output.port());
    } else if (action instanceof Action.ToGroup to) {
      tables.buckets(to.group(), frame).forEach(bucket -> copy().apply(bucket.actions()));
    } else if (action instanceof Action.SetField set && set.field().field() == Field.METADATA) {
      metadata = set.field().value();
    } else if (action instanceof Action.SetField set) {
      frame = packet().with(set.field());
    } else if (action instanceof Action.PushVlan push) {
      frame = packet().withTag(push.etherType());
    } else if (action instanceof Action.PopVlan) {
      frame = packet().withoutTag();
    } else if (action instanceof Action.DecrementTtl) {
      packet()
          .withDecrementedTtl()
          .ifPresentOrElse(decremented -> frame = decremented, () -> dropped = true);
    }
  }

  private void output(int port) {
    switch (port) {
      case PortNumbers.IN_PORT -> tables.transmit(inPort, frame);
      case PortNumbers.TABLE -> copy().run();
      case PortNumbers.ALL, PortNumbers.FLOOD -> tables.ports().forEach(this::output);
      case PortNumbers.CONTROLLER -> {
        boolean isTableMiss =
            rule.filter(matched -> matched.priority() == 0 && matched.match().equals(Match.ANY))
                .isPresent();
        tables.packetIn(inPort, rule, isTableMiss ? PacketIn.NO_MATCH : PacketIn.ACTION, frame);
      }
      default -> {
        if (port != inPort) {
          // Only IN_PORT sends a frame back to its ingress port (section A.2.5).
          tables.transmit(port, frame);
        }
      }
    }
  }
}
