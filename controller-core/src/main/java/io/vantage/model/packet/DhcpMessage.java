package io.vantage.model.packet;

import io.vantage.model.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A DHCP message for IPv4 over Ethernet (RFC 2131, section 2). Absent addresses are {@code
 * 0.0.0.0}.
 *
 * @param reply true if a server sent it
 * @param transaction chosen by the client and repeated in the reply
 * @param broadcast true if the client cannot receive unicast before it has its address
 * @param current the address that the client is using ({@code ciaddr})
 * @param yours the address that the server assigns ({@code yiaddr})
 * @param relay address of the relay agent ({@code giaddr})
 * @param hardware address of the client ({@code chaddr})
 * @param options by code (RFC 2132), without the pad and end options
 */
public record DhcpMessage(
    boolean reply,
    int transaction,
    boolean broadcast,
    InetAddress current,
    InetAddress yours,
    InetAddress relay,
    MacAddress hardware,
    SortedMap<Integer, byte[]> options) {
  public static final int SERVER_PORT = 67;
  public static final int CLIENT_PORT = 68;

  public static final int SUBNET_MASK = 1;
  public static final int ROUTER = 3;
  public static final int DNS = 6;
  public static final int REQUESTED_ADDRESS = 50;
  public static final int LEASE_SECONDS = 51;
  public static final int MESSAGE_TYPE = 53;
  public static final int SERVER = 54;
  public static final int RENEWAL_SECONDS = 58;
  public static final int REBINDING_SECONDS = 59;
  public static final int CLIENT_ID = 61;

  /** The length of the fixed part of a message, before the magic cookie and the options. */
  private static final int FIXED_LENGTH = 236;

  private static final int MAGIC_COOKIE = 0x6382_5363;
  private static final int MIN_LENGTH = 300;
  private static final int PAD = 0;
  private static final int END = 255;
  private static final int BROADCAST_FLAG = 0x8000;

  /** The message type (RFC 2132, section 9.6). The constants are in the order of their codes. */
  public enum Kind {
    /** No message type, as in BOOTP. */
    NONE,
    DISCOVER,
    OFFER,
    REQUEST,
    DECLINE,
    ACK,
    NAK,
    RELEASE,
    INFORM;

    /** Returns the value of the message type option. */
    public int code() {
      return ordinal();
    }
  }

  public DhcpMessage {
    options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
  }

  /** Parses the DHCP message in a frame. Returns empty if there is none or it is malformed. */
  public static Optional<DhcpMessage> parse(byte[] bytes, EthernetFrame frame) {
    return HeaderReader.segment(frame, bytes, HeaderReader.UDP, Frames.UDP_LENGTH)
        .filter(datagram -> isForDhcp(datagram.getShort(2)))
        .flatMap(DhcpMessage::read);
  }

  private static boolean isForDhcp(int port) {
    return port == SERVER_PORT || port == CLIENT_PORT;
  }

  private static Optional<DhcpMessage> read(ByteBuffer datagram) {
    int length = datagram.getShort(4) & 0xffff;
    if (length > datagram.remaining() || length < Frames.UDP_LENGTH + FIXED_LENGTH + 4) {
      return Optional.empty();
    }
    ByteBuffer message = datagram.slice(Frames.UDP_LENGTH, length - Frames.UDP_LENGTH);
    int operation = message.get(0);
    boolean isValid =
        (operation == 1 || operation == 2)
            && message.get(1) == 1
            && message.get(2) == 6
            && message.getInt(FIXED_LENGTH) == MAGIC_COOKIE;
    if (!isValid) {
      return Optional.empty();
    }
    byte[] bytes = message.array();
    int at = message.arrayOffset();
    return options(message.position(FIXED_LENGTH + 4))
        .map(options ->
            new DhcpMessage(
                operation == 2,
                message.getInt(4),
                (message.getShort(10) & BROADCAST_FLAG) != 0,
                HeaderReader.address(bytes, at + 12, 4),
                HeaderReader.address(bytes, at + 16, 4),
                HeaderReader.address(bytes, at + 24, 4),
                MacAddress.of(bytes, at + 28),
                options));
  }

  /**
   * Parses the options, or returns empty if one is truncated. If a code occurs twice, the first one
   * is used.
   */
  private static Optional<SortedMap<Integer, byte[]>> options(ByteBuffer from) {
    SortedMap<Integer, byte[]> options = new TreeMap<>();
    while (from.hasRemaining()) {
      int code = from.get() & 0xff;
      if (code == END) {
        break;
      }
      if (code == PAD) {
        continue;
      }
      if (!from.hasRemaining() || from.remaining() - 1 < (from.get(from.position()) & 0xff)) {
        return Optional.empty();
      }
      byte[] value = new byte[from.get() & 0xff];
      from.get(value);
      options.putIfAbsent(code, value);
    }
    return Optional.of(options);
  }

  /** Returns the message as the payload of a UDP datagram. */
  public byte[] toBytes() {
    int length = FIXED_LENGTH + 4 + 1;
    for (byte[] value : options.values()) {
      length += 2 + value.length;
    }
    ByteBuffer message = ByteBuffer.allocate(Math.max(MIN_LENGTH, length));
    message.put((byte) (reply ? 2 : 1)).put((byte) 1).put((byte) 6).put((byte) 0);
    message.putInt(transaction).putShort((short) 0);
    message.putShort((short) (broadcast ? BROADCAST_FLAG : 0));
    message.put(current.getAddress()).put(yours.getAddress()).putInt(0).put(relay.getAddress());
    message.put(hardware.toBytes());
    message.position(FIXED_LENGTH).putInt(MAGIC_COOKIE);
    for (Map.Entry<Integer, byte[]> option : options.entrySet()) {
      message.put(option.getKey().byteValue()).put((byte) option.getValue().length);
      message.put(option.getValue());
    }
    message.put((byte) END);
    return message.array();
  }

  /** Returns the message type, or {@link Kind#NONE} if it is absent or unknown. */
  public Kind kind() {
    byte[] option = options.get(MESSAGE_TYPE);
    return Arrays.stream(Kind.values())
        .filter(kind -> option != null && option.length == 1 && option[0] == kind.code())
        .findFirst()
        .orElse(Kind.NONE);
  }

  /** Returns the address in an option, or empty unless the option holds exactly one address. */
  public Optional<InetAddress> address(int code) {
    return Optional.ofNullable(options.get(code))
        .filter(value -> value.length == 4)
        .map(value -> HeaderReader.address(value, 0, 4));
  }

  /**
   * Returns the client identifier in hexadecimal. Without that option, it uses the hardware
   * address.
   */
  public String clientId() {
    byte[] given = options.get(CLIENT_ID);
    return given != null && given.length >= 2
        ? HexFormat.of().formatHex(given)
        : "01" + HexFormat.of().formatHex(hardware.toBytes());
  }
}
