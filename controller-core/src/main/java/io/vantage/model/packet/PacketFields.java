package io.vantage.model.packet;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Shorts;
import io.vantage.annotation.PublicApi;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Field.Protocol;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * A packet as the flow tables of a switch see it. Its fields can be read and changed, with values
 * as in {@link MatchField}. It is meant for traces, emulated switches and remote apps. Other apps
 * use {@link EthernetFrame}. Immutable.
 *
 * <p>As in Open vSwitch, the TCP and UDP ports of fragments are 0, and a second VLAN tag hides the
 * payload. An IPv6 fragment other than the first has the IP protocol 44 (fragment header). A
 * truncated header has no fields.
 */
@PublicApi
public final class PacketFields {

  private static final List<Field> FIELDS = List.of(Field.values());

  private static final List<Field> CONNECTION_FIELDS =
      List.of(
          Field.IP_SRC,
          Field.IP_DST,
          Field.IPV6_SRC,
          Field.IPV6_DST,
          Field.IP_PROTO,
          Field.TCP_SRC,
          Field.TCP_DST,
          Field.UDP_SRC,
          Field.UDP_DST);

  private final byte[] frame;
  private final FieldOffsets offsets;
  private final int inPort;

  /** The values of the other fields that are not in the frame. A missing one is 0. */
  private final List<MatchField> context;

  private final Map<Field, Long> labelled;

  /**
   * Finds the fields of a frame.
   *
   * @param inPort the port on which the packet arrived
   * @param frame the frame, starting with its Ethernet header. It must not be modified afterwards.
   */
  public PacketFields(int inPort, long metadata, byte[] frame) {
    this(frame, 1, inPort, metadata == 0 ? List.of() : List.of(Field.METADATA.is(metadata)));
  }

  /** A fragment that Vantage has labelled shows the protocol and the ports of its datagram. */
  public PacketFields(PacketIn packet) {
    this(
        packet.data(),
        1,
        packet.inPort(),
        packet.context().fields(),
        FragmentLabel.read(packet.context()));
  }

  private PacketFields(byte[] frame, int maxTags, int inPort, List<MatchField> context) {
    this(frame, maxTags, inPort, context, Map.of());
  }

  private PacketFields(
      byte[] frame, int maxTags, int inPort, List<MatchField> context, Map<Field, Long> labelled) {
    this.labelled = labelled;
    this.frame = frame;
    this.offsets = new FieldOffsets(frame, maxTags);
    this.inPort = inPort;
    this.context = context;
  }

  public byte[] frame() {
    return frame;
  }

  public int inPort() {
    return inPort;
  }

  /** Returns the fields that are not in the frame, as in {@link PacketIn#context}. */
  public Match context() {
    return new Match(context);
  }

  public boolean has(Field field) {
    return field.protocol() == Protocol.NONE
        || offsets.of(field) != FieldOffsets.ABSENT
        || (!labelled.isEmpty() && labelled.containsKey(field));
  }

  /** Returns the position of a field in the frame, which is negative if it is not there. */
  int bitOffset(Field field) {
    return offsets.of(field);
  }

  /** Returns the low 64 bits of a field, or 0 if the packet does not have it. */
  public long low(Field field) {
    int at = offsets.of(field);
    if (!labelled.isEmpty() && labelled.containsKey(field)) {
      return labelled.get(field);
    } else if (at < 0) {
      return valueOutsideFrame(field);
    } else if (field == Field.VLAN_VID) {
      return FrameBits.read(frame, at, 12) | Field.TAGGED;
    }
    return field.width() > 64
        ? FrameBits.read(frame, at + 64, 64)
        : FrameBits.read(frame, at, field.width());
  }

  private long valueOutsideFrame(Field field) {
    if (field == Field.IN_PORT || field == Field.IN_PHY_PORT) {
      return Integer.toUnsignedLong(inPort);
    } else if (field == Field.IPV6_EXTHDR) {
      return has(field) ? offsets.extensionHeaders() : 0;
    } else if (field == Field.IP_FRAG) {
      return offsets.fragmentBits;
    }
    for (MatchField each : context) {
      if (each.field() == field) {
        return each.value();
      }
    }
    return 0;
  }

  /** Returns the high 64 bits of an IPv6 address field, or 0 for other fields. */
  public long high(Field field) {
    return field.width() > 64 && offsets.of(field) >= 0
        ? FrameBits.read(frame, offsets.of(field), 64)
        : 0;
  }

  /** Returns the value of a field, which is 0 if the packet does not have it. */
  public MatchField get(Field field) {
    return new MatchField(field, high(field), low(field), field.width() > 64 ? -1 : 0, -1);
  }

  /** Returns whether the packet has the field and meets the condition on it. */
  public boolean meets(MatchField condition) {
    return has(condition.field())
        && (low(condition.field()) & condition.mask()) == condition.value()
        && (high(condition.field()) & condition.highMask()) == condition.high();
  }

  /** Returns whether the packet meets all conditions. */
  public boolean meets(Match match) {
    return match.fields().stream().allMatch(this::meets);
  }

  /**
   * Returns the port of a bundle that an emulated switch chooses. Open vSwitch has another hash.
   */
  public Optional<Integer> memberOf(Action.Bundle bundle, IntPredicate isLive) {
    long connection = CONNECTION_FIELDS.stream().mapToLong(this::low).sum();
    return bundle.members().stream()
        .filter(isLive::test)
        .max(
            Comparator.comparingInt(port ->
                Hashing.murmur3_32_fixed(bundle.basis() << 16 | port)
                    .hashLong(connection)
                    .asInt()));
  }

  /** Returns an exact match on the ingress port, the context and all fields of the frame. */
  public Match exactMatch() {
    List<MatchField> all = new ArrayList<>(context);
    all.add(get(Field.IN_PORT));
    for (Field field : FIELDS) {
      // Few switches can match the extension headers, or tell fragments apart.
      if (field.protocol() != Protocol.NONE
          && has(field)
          && field != Field.IPV6_EXTHDR
          && field != Field.IP_FRAG) {
        all.add(get(field));
      }
    }
    return new Match(all);
  }

  // ---- changes, each of which returns a new packet

  /**
   * Returns the packet with this value, and with its checksums updated. A packet without the
   * field's header is returned unchanged, except that setting a VLAN ID or priority adds a missing
   * tag.
   */
  public PacketFields with(MatchField set) {
    Field field = set.field();
    if (field == Field.IN_PORT) {
      return new PacketFields(frame, offsets.maxTags, set.number(), context);
    } else if (field.protocol() == Protocol.NONE) {
      List<MatchField> changed =
          Stream.concat(context.stream().filter(each -> each.field() != field), Stream.of(set))
              .filter(each -> each.value() != 0)
              .toList();
      return new PacketFields(frame, offsets.maxTags, inPort, changed);
    } else if (offsets.of(field) >= 0) {
      return withFrame(write(set));
    }
    boolean needsTag = field == Field.VLAN_VID || field == Field.VLAN_PCP;
    return needsTag && offsets.network > 0 ? pushVlan(0x8100).with(set) : this;
  }

  private byte[] write(MatchField set) {
    byte[] changed = frame.clone();
    int bit = offsets.of(set.field());
    int width = set.field() == Field.VLAN_VID ? 12 : set.field().width();
    if (set.isIpv6()) {
      FrameBits.write(changed, bit, 64, set.high());
      FrameBits.write(changed, bit + 64, 64, set.value());
    } else {
      FrameBits.write(changed, bit, width, set.value());
    }
    int from = bit / 8 & ~1;
    int to = (bit + width + 7) / 8;
    if (has(Field.IP_SRC)
        && from >= offsets.network
        && from < offsets.network + HeaderReader.IPV4_LENGTH) {
      FrameBits.updateChecksum(frame, changed, offsets.network + 10, from, to);
    }
    if (set.field().protocol() == Protocol.SCTP) {
      FrameBits.updateSctpChecksum(frame, changed, offsets.of(Field.SCTP_SRC) / 8);
    } else if (offsets.checksum >= 0 && from >= offsets.checksumStart) {
      FrameBits.updateChecksum(frame, changed, offsets.checksum, from, to);
    }
    return changed;
  }

  PacketFields withFrame(byte[] changed) {
    return new PacketFields(changed, offsets.maxTags, inPort, context);
  }

  /** Returns the frame with some bytes replaced by others. */
  private byte[] splice(int at, int removed, byte[] inserted) {
    return Bytes.concat(
        Arrays.copyOf(frame, at), inserted, Arrays.copyOfRange(frame, at + removed, frame.length));
  }

  /**
   * Adds a VLAN tag. As in Open vSwitch, its ID and priority are 0, and it does not hide the
   * payload.
   */
  PacketFields pushVlan(int etherType) {
    if (offsets.network
        == EthernetHeader.LENGTH
            + 8) { // Open vSwitch keeps track of only two tags, and loses the innermost one.
      return new PacketFields(splice(16, 4, new byte[0]), 1, inPort, context).pushVlan(etherType);
    }
    int maxTags = offsets.maxTags + (has(Field.VLAN_PCP) ? 1 : 0);
    return offsets.network == 0
        ? this
        : new PacketFields(
            splice(12, 0, Ints.toByteArray(etherType << 16)), maxTags, inPort, context);
  }

  PacketFields popVlan() {
    return has(Field.VLAN_PCP)
        ? new PacketFields(
            splice(12, 4, new byte[0]), Math.max(1, offsets.maxTags - 1), inPort, context)
        : this;
  }

  /** Adds an MPLS label, which copies the outer label or starts with the values of Open vSwitch. */
  PacketFields pushMpls(int etherType) {
    if (offsets.network == 0) {
      return this;
    }
    boolean isBottom = !has(Field.MPLS_LABEL);
    // An IPv6 packet gets its "explicit null" label (RFC 3032, section 2.1).
    long label = isBottom ? (meets(MatchField.IPV6) ? 2 : 0) : low(Field.MPLS_LABEL);
    long trafficClass = low(isBottom ? Field.IP_DSCP : Field.MPLS_TC) & 7;
    long ttl = isBottom ? (low(Field.IP_TTL) == 0 ? 64 : low(Field.IP_TTL)) : low(Field.MPLS_TTL);
    int entry = (int) (label << 12 | trafficClass << 9 | (isBottom ? 1 << 8 : 0) | ttl);
    byte[] typeAndEntry = ByteBuffer.allocate(6).putShort((short) etherType).putInt(entry).array();
    return withFrame(splice(offsets.network - 2, 2, typeAndEntry));
  }

  PacketFields popMpls(int etherType) {
    return has(Field.MPLS_LABEL)
        ? withFrame(splice(offsets.network - 2, 6, Shorts.toByteArray((short) etherType)))
        : this;
  }

  /** Copies the time to live between the outer MPLS label and the header below it. */
  PacketFields copyTtl(boolean outwards) {
    if (!has(Field.MPLS_LABEL) || frame.length <= offsets.network + 4) {
      return this;
    }
    boolean isBottom = low(Field.MPLS_BOS) == 1;
    int ipType =
        (frame[offsets.network + 4] & 0xf0) == 0x60 ? EthernetFrame.IPV6 : EthernetFrame.IPV4;
    PacketFields inner = popMpls(isBottom ? ipType : 0x8847);
    Field ttl = isBottom ? Field.IP_TTL : Field.MPLS_TTL;
    if (outwards) {
      return inner.has(ttl) ? with(Field.MPLS_TTL.is(inner.low(ttl))) : this;
    }
    byte[] changed = inner.with(ttl.is(low(Field.MPLS_TTL))).frame;
    byte[] payload = Arrays.copyOfRange(changed, offsets.network, changed.length);
    return withFrame(splice(offsets.network + 4, payload.length, payload));
  }

  /** Wraps the frame in a PBB header, which copies its addresses and its outer service ID. */
  PacketFields pushPbb(int etherType) {
    ByteBuffer header = ByteBuffer.allocate(18).put(Arrays.copyOf(frame, 12));
    header
        .putShort((short) etherType)
        .putInt((int) (low(Field.VLAN_PCP) << 29 | low(Field.PBB_ISID)));
    return withFrame(splice(0, 0, header.array()));
  }

  PacketFields popPbb() {
    return has(Field.PBB_ISID) ? withFrame(splice(0, offsets.network + 4, new byte[0])) : this;
  }
}
