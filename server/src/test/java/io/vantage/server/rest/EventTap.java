package io.vantage.server.rest;

import static io.vantage.Timeouts.TIMEOUT;

import io.vantage.server.client.ClientCredentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Subscribes to the events of a replica, and collects them on its own thread. */
final class EventTap implements AutoCloseable {
  private static final JsonMapper JSON = new JsonMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** A received event, with the stream's ID after it. */
  record Received(String type, String id, JsonNode data) {
    String partition() {
      return data.path("partition").asString();
    }

    boolean hasPlace() {
      return data.has("index");
    }

    /** {@code p1:120.0}. */
    String place() {
      return partition() + ":" + data.path("index").asLong() + "." + data.path("sequence").asInt();
    }
  }

  private final InputStream in;
  private final Thread thread;
  private final List<Received> told = new CopyOnWriteArrayList<>();
  private volatile String id;
  private final AtomicInteger heartbeats = new AtomicInteger();
  private volatile boolean ended;

  private EventTap(InputStream in, String id) {
    this.in = in;
    this.id = id;
    this.thread = new Thread(this::read, "event-tap");
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * Opens a stream and waits until it starts.
   *
   * @param query for example {@code ?partition=p1}; may be empty
   * @param lastId the last ID seen before; may be empty
   */
  static EventTap open(String url, String query, String lastId) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "/api/v1/events" + query)).timeout(TIMEOUT);
    if (!lastId.isEmpty()) {
      request.header("Last-Event-ID", lastId);
    }
    try {
      request.header(
          "Authorization", "Bearer " + ClientCredentials.token(url, TIMEOUT).orElseThrow());
      HttpResponse<InputStream> response = HTTP.send(request.build(), BodyHandlers.ofInputStream());
      if (response.statusCode() != 200) {
        String body = new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
        throw new AssertionError(response.statusCode() + " " + body);
      }
      EventTap tap = new EventTap(response.body(), lastId);
      patiently().until(() -> !tap.id.isEmpty());
      return tap;
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private void read() {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      String type = "";
      String data = "";
      String newId = id;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("event: ")) {
          type = line.substring(7);
        } else if (line.startsWith("data: ")) {
          data = line.substring(6);
        } else if (line.startsWith("id: ")) {
          newId = line.substring(4);
        } else if (line.startsWith(": heartbeat")) {
          heartbeats.incrementAndGet();
        } else if (line.isEmpty()) {
          if (!data.isEmpty()) {
            told.add(new Received(type, newId, JSON.readTree(data)));
          }
          id = newId;
          type = "";
          data = "";
        }
      }
    } catch (IOException e) {
      // closed, by either side
    } finally {
      ended = true;
    }
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().pollInterval(Duration.ofMillis(2));
  }

  List<Received> received() {
    return List.copyOf(told);
  }

  /** Waits for a number of events. */
  List<Received> await(int count) {
    patiently().until(() -> told.size() >= count || ended);
    if (told.size() < count) {
      throw new AssertionError("ended after " + told.size() + " events: " + told);
    }
    return received();
  }

  String id() {
    return id;
  }

  int heartbeats() {
    return heartbeats.get();
  }

  /** Waits until the server ends the stream. */
  void awaitEnd() {
    patiently().until(() -> ended);
  }

  /** Disconnects. */
  @Override
  public void close() {
    try {
      in.close();
      thread.join(TIMEOUT.toMillis());
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
