package io.vantage.openflow.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vantage.model.IpPrefix;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.ActionType;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.Nat;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes and decodes the actions that Open vSwitch adds to OpenFlow, under the experimenter ID of
 * Nicira. Their layouts are in {@code lib/ofp-actions.c} of Open vSwitch.
 */
final class NiciraActions {

  static final int NICIRA = 0x2320;

  private static final int RESUBMIT = 1;
  private static final int MOVE = 6;
  private static final int LOAD = 7;
  private static final int BUNDLE = 12;
  private static final int RESUBMIT_TABLE = 14;
  private static final int PUSH = 27;
  private static final int POP = 28;
  private static final int CONNTRACK = 35;
  private static final int NAT = 36;
  private static final int CONTROLLER2 = 37;

  /** The property NXAC2PT_PAUSE: its type, and the length of its header. */
  private static final int PAUSE = 4 << 16 | 4;

  private static final int COMMIT = 1;
  private static final int FORCE = 2;
  private static final int NO_TABLE = 0xff;

  /** A bundle's algorithm (highest random weight) and its fields (symmetric_l3l4+udp). */
  private static final int HASH_BY_CONNECTION = 1 << 16 | 3;

  /** The header of NXM_OF_IN_PORT, which says that the members of a bundle are ports. */
  private static final int MEMBERS_ARE_PORTS = 2;

  private NiciraActions() {}

  /** Appends an action. Returns false, and appends nothing, if the action is not an extension. */
  static boolean write(Action action, ByteBuf out) {
    int start = out.writerIndex();
    if (action instanceof Action.Resubmit to) {
      begin(to.table() == Action.Resubmit.SAME_TABLE ? RESUBMIT : RESUBMIT_TABLE, out)
          .writeShort(PortNumbers10.toWire(to.inPort()));
      out.writeByte(to.table() == Action.Resubmit.SAME_TABLE ? 0 : to.table());
    } else if (action instanceof Action.Load load) {
      begin(LOAD, out).writeShort(load.to().offset() << 6 | load.to().bits() - 1);
      out.writeInt(Oxm.header(load.to().field())).writeLong(load.value());
    } else if (action instanceof Action.Move move) {
      begin(MOVE, out).writeShort(move.to().bits());
      out.writeShort(move.from().offset()).writeShort(move.to().offset());
      out.writeInt(Oxm.header(move.from().field())).writeInt(Oxm.header(move.to().field()));
    } else if (action instanceof Action.Push push) {
      writeRegister(push.register(), begin(PUSH, out));
    } else if (action instanceof Action.Pop pop) {
      writeRegister(pop.register(), begin(POP, out));
    } else if (action instanceof Action.Bundle bundle) {
      begin(BUNDLE, out).writeInt(HASH_BY_CONNECTION).writeShort(bundle.basis());
      out.writeInt(MEMBERS_ARE_PORTS).writeShort(bundle.members().size()).writeZero(10);
      bundle.members().forEach(port -> out.writeShort(PortNumbers10.toWire(port)));
    } else if (action instanceof Action.Conntrack conntrack) {
      write(conntrack, out);
    } else if (action instanceof Action.Pause) {
      begin(CONTROLLER2, out).writeZero(6).writeInt(PAUSE);
    } else if (ActionType.of(action).code() > ActionType.NICIRA) {
      begin(ActionType.of(action).code() - ActionType.NICIRA, out);
    } else {
      return false;
    }
    Actions.finish(start, out);
    return true;
  }

  private static ByteBuf begin(int subtype, ByteBuf out) {
    return out.writeShort(Actions.EXPERIMENTER).writeShort(0).writeInt(NICIRA).writeShort(subtype);
  }

  private static void writeRegister(Field register, ByteBuf out) {
    out.writeShort(0).writeInt(Oxm.header(register)).writeShort(register.width());
  }

  private static Field readRegister(ByteBuf in) {
    int offset = in.readUnsignedShort();
    Field field = Oxm.field(in.readInt());
    if (offset != 0 || in.readUnsignedShort() != field.width()) {
      throw new UnsupportedFeatureException("push or pop of a part of a field");
    }
    return field;
  }

  private static void write(Action.Conntrack action, ByteBuf out) {
    begin(CONNTRACK, out).writeShort((action.commit() ? COMMIT : 0) | (action.force() ? FORCE : 0));
    out.writeInt(0)
        .writeShort(action.zone())
        .writeByte(action.table().orElse(NO_TABLE))
        .writeZero(5);
    action.nat().ifPresent(nat -> write(nat, out));
    Actions.write(action.onCommit(), /* v10= */ false, out);
  }

  private static void write(Nat nat, ByteBuf out) {
    int start = out.writerIndex();
    int options = nat.options().stream().mapToInt(option -> 4 << option.ordinal()).sum();
    boolean isIpv6 = nat.addresses().stream().anyMatch(Inet6Address.class::isInstance);
    // Two bits each say which ends of the IPv4, IPv6 and port ranges follow.
    int ends =
        ((1 << nat.addresses().size()) - 1) << (isIpv6 ? 2 : 0)
            | ((1 << nat.ports().size()) - 1) << 4;
    begin(NAT, out).writeShort(0).writeShort(nat.direction().ordinal() | options).writeShort(ends);
    nat.addresses().forEach(address -> out.writeBytes(address.getAddress()));
    nat.ports().forEach(out::writeShort);
    Actions.finish(start, out);
  }

  /**
   * Reads the body of an experimenter action.
   *
   * @throws UnsupportedFeatureException if {@link Action} lacks it
   */
  static Action read(ByteBuf in) {
    if (in.readInt() != NICIRA) {
      throw new UnsupportedFeatureException("experimenter action");
    }
    int subtype = in.readUnsignedShort();
    return switch (subtype) {
      case RESUBMIT, RESUBMIT_TABLE ->
          new Action.Resubmit(
              PortNumbers10.fromWire(in.readUnsignedShort()),
              subtype == RESUBMIT ? Action.Resubmit.SAME_TABLE : in.readUnsignedByte());
      case LOAD -> {
        int range = in.readUnsignedShort();
        FieldSlice to = new FieldSlice(Oxm.field(in.readInt()), range >> 6, (range & 63) + 1);
        yield new Action.Load(in.readLong(), to);
      }
      case MOVE -> {
        int bits = in.readUnsignedShort();
        int fromOffset = in.readUnsignedShort();
        int toOffset = in.readUnsignedShort();
        yield new Action.Move(
            new FieldSlice(Oxm.field(in.readInt()), fromOffset, bits),
            new FieldSlice(Oxm.field(in.readInt()), toOffset, bits));
      }
      case PUSH -> new Action.Push(readRegister(in));
      case POP -> new Action.Pop(readRegister(in));
      case BUNDLE -> readBundle(in);
      case CONNTRACK -> readConntrack(in);
      case CONTROLLER2 -> readPause(in);
      default ->
          Actions.readListed(ActionType.NICIRA + subtype, in)
              .orElseThrow(
                  () -> new UnsupportedFeatureException("action " + subtype + " of Open vSwitch"));
    };
  }

  private static Action readPause(ByteBuf in) {
    if (in.skipBytes(6).readableBytes() != 8 || in.readInt() != PAUSE) {
      throw new UnsupportedFeatureException("controller with other options than pause");
    }
    return new Action.Pause();
  }

  private static Action readBundle(ByteBuf in) {
    if (in.readInt() != HASH_BY_CONNECTION) {
      throw new UnsupportedFeatureException("bundle other than symmetric_l3l4+udp with hrw");
    }
    int basis = in.readUnsignedShort();
    int count = in.skipBytes(4).readUnsignedShort();
    in.skipBytes(10);
    List<Integer> members = new ArrayList<>();
    while (members.size() < count) {
      members.add(PortNumbers10.fromWire(in.readUnsignedShort()));
    }
    return new Action.Bundle(basis, members);
  }

  private static Action readConntrack(ByteBuf in) {
    int flags = in.readUnsignedShort();
    int zoneField = in.readInt();
    int zone = in.readUnsignedShort();
    int table = in.readUnsignedByte();
    if (zoneField != 0 || in.skipBytes(3).readShort() != 0) {
      throw new UnsupportedFeatureException("ct with alg, or with a zone from a field");
    }
    Optional<Nat> nat = Optional.empty();
    List<Action> onCommit = new ArrayList<>();
    while (in.isReadable()) {
      int type = in.readUnsignedShort();
      ByteBuf body = Actions.readBody("action", type, in);
      int subtype = type == Actions.EXPERIMENTER ? body.getUnsignedShort(4) : 0;
      if (subtype == CONNTRACK) {
        throw new UnsupportedFeatureException("ct inside ct");
      } else if (subtype == NAT) {
        nat = Optional.of(readNat(body.skipBytes(8)));
      } else {
        onCommit.add(Actions.read13(type, body));
      }
    }
    return new Action.Conntrack(
        (flags & COMMIT) != 0,
        (flags & FORCE) != 0,
        zone,
        table == NO_TABLE ? OptionalInt.empty() : OptionalInt.of(table),
        nat,
        onCommit);
  }

  private static Nat readNat(ByteBuf in) {
    int flags = in.readUnsignedShort();
    int ends = in.readUnsignedShort();
    if ((flags & 3) == 3) {
      throw new UnsupportedFeatureException("nat of both source and destination");
    }
    List<InetAddress> addresses = new ArrayList<>();
    List<Integer> ports = new ArrayList<>();
    for (int bit = 0; bit < 6; bit++) {
      if ((ends >> bit & 1) == 1 && bit < 4) {
        addresses.add(IpPrefix.address(ByteBufUtil.getBytes(in.readSlice(bit < 2 ? 4 : 16))));
      } else if ((ends >> bit & 1) == 1) {
        ports.add(in.readUnsignedShort());
      }
    }
    Set<Nat.Option> options =
        Stream.of(Nat.Option.values())
            .filter(each -> (flags & 4 << each.ordinal()) != 0)
            .collect(Collectors.toSet());
    return new Nat(Nat.Direction.values()[flags & 3], addresses, ports, options);
  }
}
