package io.vantage.server.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.vantage.apps.support.PortRates;
import io.vantage.apps.support.PortSample;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.PortCounters;
import io.vantage.network.Topology;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.text.CounterCsv;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Port counters, read from the switches on request. A request blocks its HTTP thread. */
@Description("Counters of ports and links.")
final class CountersResource {
  /** Part of all paths here; serving them waits for switches. */
  static final int MAX_STREAMS = 16;

  private static final Duration PATIENCE = Duration.ofSeconds(6);

  /** Shorter, because one silent switch delays the counters of all others. */
  private static final Duration PATIENCE_WITH_MANY = Duration.ofSeconds(2);

  private static final String RATES =
      "Also measures rates, over this many seconds. The response takes that long.";

  @Description(
      "Counters of a port since the switch started; those that the switch does not support are"
          + " missing.")
  private record PortCountersAnswer(
      DatapathId dpid,
      Json.PortNumber port,
      @Description("Name given by the switch.") Optional<String> name,
      @Description("Current speed in kbit/s; 0 if unknown.") long speedKbps,
      @Description("Other end of the link at this port, if any; the link carries what is sent.")
          Optional<ConnectPoint> peer,
      OptionalLong receivedPackets,
      OptionalLong receivedBytes,
      OptionalLong receivedErrors,
      OptionalLong receivedDropped,
      OptionalLong sentPackets,
      OptionalLong sentBytes,
      OptionalLong sentErrors,
      OptionalLong sentDropped,
      @Description("Received rate, if requested; missing if the switch has reset its counters.")
          Optional<Double> receivedBitsPerSecond,
      @Description("Sent rate, if requested; missing if the switch has reset its counters.")
          Optional<Double> sentBitsPerSecond) {}

  @Description("The counters of ports at one moment.")
  private record NetworkCountersAnswer(
      @Description("When the switches were asked, for example 2026-01-31T12:00:00Z.") Instant time,
      @Description("Ports, sorted by switch and number.") List<PortCountersAnswer> counters,
      @Description("Switches that have not answered.") List<DatapathId> missing) {}

  /** What the switches have answered in one round. */
  private record Reading(
      Instant time, Map<DatapathId, PortSample> samples, List<DatapathId> missing) {}

  private final ApiContext backend;
  private final Semaphore streams = new Semaphore(MAX_STREAMS);

  CountersResource(ApiContext backend) {
    this.backend = backend;
  }

  @Route(
      value = {"GET counters", "GET switches/{dpid}/ports/counters"},
      waits = true,
      notes = "Works on every replica, whichever one is a switch's master.")
  @Description("Reads the counters of all ports and links, or those of one switch")
  NetworkCountersAnswer getCounters(
      Optional<DatapathId> dpid,
      @Description(RATES) @Bounds(min = 1, max = 60) Optional<Integer> seconds) {
    Reading first = dpid.map(this::readOne).orElseGet(() -> readAll(dpid));
    if (seconds.isEmpty()) {
      return shown(first, first);
    }
    sleepUntil(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds.get()));
    return shown(first, dpid.map(this::readOne).orElseGet(() -> readAll(dpid)));
  }

  @Route(value = "GET counters.csv", waits = true, answers = "text/csv")
  @Description("Reads the counters as CSV, one line per port")
  void exportCounters(
      Context context,
      Optional<DatapathId> dpid,
      @Description(RATES) @Bounds(min = 1, max = 60) Optional<Integer> seconds) {
    JsonNode answer = Json.read(Json.write(getCounters(dpid, seconds)), JsonNode.class);
    context.contentType("text/csv; charset=utf-8");
    context.result((CounterCsv.HEADER + CounterCsv.lines(answer)).getBytes(UTF_8));
  }

  @Route(
      value = "GET counters/stream",
      waits = true,
      notes =
          "An endless stream of server-sent events of the type counters, whose data is the response"
              + " of GET counters. The first comes at once; the others have the rates since the"
              + " one before.",
      answers = "text/event-stream")
  @Description("Streams the counters")
  void followCounters(
      Context context,
      Optional<DatapathId> dpid,
      @Description("Seconds between two events.") @Bounds(min = 1, max = 60) @Default("1")
          int seconds) {
    if (!streams.tryAcquire()) {
      throw Problem.unavailable(
          MAX_STREAMS + " subscribers already follow the counters at this replica");
    }
    try {
      context.contentType("text/event-stream");
      context.header("Cache-Control", "no-store");
      context.header("X-Accel-Buffering", "no");
      stream(context.res().getOutputStream(), dpid, seconds);
    } catch (IOException | Problem e) {
      // The subscriber has gone or stopped reading, or the replica is stopping.
    } finally {
      streams.release();
    }
  }

  private void stream(OutputStream out, Optional<DatapathId> dpid, int seconds) throws IOException {
    Optional<Reading> before = Optional.empty();
    while (true) {
      long next = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
      Reading now = readAll(dpid);
      String data = new String(Json.write(shown(before.orElse(now), now)), UTF_8);
      out.write(("event: counters\ndata: " + data + "\n\n").getBytes(UTF_8));
      out.flush();
      before = Optional.of(now);
      sleepUntil(next);
    }
  }

  private static void sleepUntil(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Problem.unavailable("the replica is stopping");
    }
  }

  /** Fails if the switch does not answer. */
  private Reading readOne(DatapathId dpid) {
    Instant time = now();
    String late = "switch " + dpid + " did not return its counters";
    return new Reading(time, Map.of(dpid, ApiContext.await(ask(dpid), PATIENCE, late)), List.of());
  }

  /** Asks the switches at once, and leaves out those that do not answer. */
  private Reading readAll(Optional<DatapathId> only) {
    Reading reading = new Reading(now(), new TreeMap<>(), new ArrayList<>());
    Map<DatapathId, CompletableFuture<Optional<PortSample>>> answers = new TreeMap<>();
    for (DatapathId dpid : backend.switches(only)) {
      answers.put(
          dpid,
          ask(dpid)
              .thenApply(Optional::of)
              .orTimeout(PATIENCE_WITH_MANY.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(error -> Optional.empty()));
    }
    answers.forEach(
        (dpid, answer) ->
            answer
                .join()
                .ifPresentOrElse(
                    sample -> reading.samples.put(dpid, sample), () -> reading.missing.add(dpid)));
    return reading;
  }

  private static Instant now() {
    return Instant.ofEpochMilli(System.currentTimeMillis());
  }

  private CompletableFuture<PortSample> ask(DatapathId dpid) {
    return backend
        .portCounters()
        .apply(dpid)
        .thenApply(counters -> PortSample.of(counters, System.nanoTime()));
  }

  /** Has no rates if both readings are the same. */
  private NetworkCountersAnswer shown(Reading before, Reading now) {
    Topology topology = backend.view().topology();
    Map<ConnectPoint, ConnectPoint> peers = new HashMap<>();
    for (Link link : topology.links()) {
      peers.put(link.from(), link.to());
    }
    List<PortCountersAnswer> ports = new ArrayList<>();
    now.samples.forEach(
        (dpid, sample) -> {
          PortSample earlier = before.samples.getOrDefault(dpid, sample);
          for (PortCounters each : sample.counters().values()) {
            ConnectPoint place = new ConnectPoint(dpid, each.port());
            Optional<Port> port = Optional.ofNullable(topology.ports().get(place));
            Optional<ConnectPoint> peer = Optional.ofNullable(peers.get(place));
            ports.add(shown(dpid, each, port, peer, sample.ratesSince(earlier, each.port())));
          }
        });
    return new NetworkCountersAnswer(now.time, ports, now.missing);
  }

  private static PortCountersAnswer shown(
      DatapathId dpid,
      PortCounters counted,
      Optional<Port> port,
      Optional<ConnectPoint> peer,
      Optional<PortRates> rates) {
    return new PortCountersAnswer(
        dpid,
        new Json.PortNumber(counted.port()),
        port.map(Port::name),
        port.map(Port::speedKbps).orElse(0L),
        peer,
        known(counted.receivedPackets()),
        known(counted.receivedBytes()),
        known(counted.receivedErrors()),
        known(counted.receivedDropped()),
        known(counted.sentPackets()),
        known(counted.sentBytes()),
        known(counted.sentErrors()),
        known(counted.sentDropped()),
        rates.map(PortRates::receivedBitsPerSecond),
        rates.map(PortRates::sentBitsPerSecond));
  }

  private static OptionalLong known(long count) {
    return count < 0 ? OptionalLong.empty() : OptionalLong.of(count);
  }
}
