package io.vantage.server.switches;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.io.ByteStreams;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A short session with the database of Open vSwitch (RFC 7047). Blocks, but ends by itself before
 * the server would expect an answer to an echo. For one thread.
 */
final class Ovsdb implements Closeable {
  static final Duration LIFE = Duration.ofSeconds(4);

  private static final int MAX_BYTES = 16 << 20;
  private static final JsonMapper JSON = new JsonMapper();

  private final SocketChannel socket;
  private final InputStream in;

  Ovsdb(SocketAddress address) throws IOException {
    socket =
        address instanceof UnixDomainSocketAddress
            ? SocketChannel.open(StandardProtocolFamily.UNIX)
            : SocketChannel.open();
    CompletableFuture.delayedExecutor(LIFE.toMillis(), TimeUnit.MILLISECONDS).execute(this::close);
    socket.connect(address);
    in = ByteStreams.limit(Channels.newInputStream(socket), MAX_BYTES);
  }

  /**
   * Runs operations as one transaction (section 4.1.3), and returns the result of each.
   *
   * @throws RefusedException if one fails; nothing is changed then
   */
  JsonNode transact(List<Map<String, ?>> operations) throws IOException {
    List<Object> parameters = new ArrayList<>(operations);
    parameters.add(0, "Open_vSwitch");
    Map<String, ?> request = Map.of("method", "transact", "params", parameters, "id", 0);
    socket.write(ByteBuffer.wrap(JSON.writeValueAsBytes(request)));
    JsonNode answer = JSON.reader().without(JsonParser.Feature.AUTO_CLOSE_SOURCE).readTree(in);
    if (!answer.path("result").isArray()) {
      throw new IOException("no answer of a database");
    }
    for (JsonNode result : answer.path("result")) {
      if (result.hasNonNull("error")) {
        throw new RefusedException("its database refuses: " + result);
      }
    }
    return answer.path("result");
  }

  static Map<String, ?> select(String table, String... columns) {
    return Map.of("op", "select", "table", table, "where", List.of(), "columns", columns);
  }

  /** Returns the condition that selects one row. */
  static List<?> only(JsonNode row) {
    return List.of(List.of("_uuid", "==", row.path("_uuid")));
  }

  /** Returns the elements of a set or the pairs of a map; a set of one is just that element. */
  static Stream<JsonNode> elements(JsonNode value) {
    return List.of("set", "map").contains(value.path(0).asText())
        ? value.path(1).valueStream()
        : Stream.of(value);
  }

  /** Returns what a map of texts has for a key; empty text if nothing. */
  static String get(JsonNode map, String key) {
    return elements(map)
        .filter(pair -> pair.path(0).asText().equals(key))
        .map(pair -> pair.path(1).asText())
        .findFirst()
        .orElse("");
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // Every answer has been read, or will not come.
    }
  }
}
