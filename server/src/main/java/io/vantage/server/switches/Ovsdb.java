package io.vantage.server.switches;

import com.google.common.io.ByteStreams;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/**
 * A short session with the database of Open vSwitch (RFC 7047). Its methods block. The session
 * closes itself after a few seconds, unless it {@linkplain #monitor monitors} a table. Only {@link
 * #close} is thread-safe.
 */
final class Ovsdb implements Closeable {
  static final Duration SESSION_TIMEOUT = Duration.ofSeconds(4);

  static final int PORT = 6640;
  private static final int MAX_BYTES = 16 << 20;
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private final SocketChannel socket;
  private final InputStream in;
  private volatile boolean isMonitoring;

  Ovsdb(SocketAddress address) throws IOException {
    socket =
        address instanceof UnixDomainSocketAddress
            ? SocketChannel.open(StandardProtocolFamily.UNIX)
            : SocketChannel.open();
    CompletableFuture.delayedExecutor(SESSION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> {
          if (!isMonitoring) {
            close();
          }
        });
    socket.connect(address);
    in = ByteStreams.limit(Channels.newInputStream(socket), MAX_BYTES);
  }

  /** Returns where the database of a switch may be: on this machine, or at the switch's address. */
  static List<SocketAddress> addresses(Path socket, InetAddress origin) {
    return List.of(UnixDomainSocketAddress.of(socket), new InetSocketAddress(origin, PORT));
  }

  /**
   * Calls a listener at once, and after each change of some columns (section 4.1.5). Returns when
   * the session has ended.
   */
  void monitor(String table, List<String> columns, Runnable listener) throws IOException {
    List<?> parameters = List.of("Open_vSwitch", 0, Map.of(table, Map.of("columns", columns)));
    write(Map.of("method", "monitor", "params", parameters, "id", 0));
    try (MappingIterator<JsonNode> messages = JSON.readerFor(JsonNode.class).readValues(in)) {
      while (messages.hasNextValue()) {
        JsonNode message = messages.nextValue();
        if (message.path("method").asString("").equals("echo")) {
          write(
              Map.of(
                  "result",
                  message.path("params"),
                  "error",
                  JSON.nullNode(),
                  "id",
                  message.path("id")));
        } else if (isMonitoring || message.path("result").isObject()) {
          isMonitoring = true;
          listener.run();
        }
      }
    } catch (JacksonException e) {
      throw new IOException(e.getOriginalMessage(), e);
    }
  }

  private void write(Map<String, ?> message) throws IOException {
    socket.write(ByteBuffer.wrap(JSON.writeValueAsBytes(message)));
  }

  /**
   * Runs operations as one transaction (section 4.1.3), and returns the result of each.
   *
   * @throws RefusedException if an operation fails. In that case, nothing has changed.
   */
  JsonNode transact(List<Map<String, ?>> operations) throws IOException {
    List<Object> parameters = new ArrayList<>(operations);
    parameters.add(0, "Open_vSwitch");
    write(Map.of("method", "transact", "params", parameters, "id", 0));
    JsonNode response = read();
    if (!response.path("result").isArray()) {
      throw new IOException("no answer of a database");
    }
    for (JsonNode result : response.path("result")) {
      if (result.hasNonNull("error")) {
        throw new RefusedException("its database refuses: " + result);
      }
    }
    return response.path("result");
  }

  /** Reads one message, and leaves the connection open for the next. */
  private JsonNode read() throws IOException {
    try {
      return JSON.readTree(in);
    } catch (JacksonException e) {
      throw e.getCause() instanceof IOException cause
          ? cause
          : new IOException(e.getOriginalMessage(), e);
    }
  }

  static Map<String, ?> select(String table, String... columns) {
    return Map.of("op", "select", "table", table, "where", List.of(), "columns", columns);
  }

  /** Returns the condition that selects one row. */
  static List<?> whereRowIs(JsonNode row) {
    return List.of(List.of("_uuid", "==", row.path("_uuid")));
  }

  /**
   * Returns the elements of an OVSDB set, or the pairs of an OVSDB map. OVSDB encodes a set with
   * one element as just that element.
   */
  static Stream<JsonNode> elements(JsonNode value) {
    return List.of("set", "map").contains(value.path(0).asString(""))
        ? value.path(1).valueStream()
        : Stream.of(value);
  }

  /**
   * Returns the value for a key in an OVSDB map of strings, or an empty string if the key is
   * missing.
   */
  static String get(JsonNode map, String key) {
    return elements(map)
        .filter(pair -> pair.path(0).asString("").equals(key))
        .map(pair -> pair.path(1).asString(""))
        .findFirst()
        .orElse("");
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // The error does not matter, because no more responses will be read.
    }
  }
}
