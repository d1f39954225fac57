package io.vantage.server.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.PortRates;
import io.vantage.model.counters.PortSample;
import io.vantage.model.counters.TableCounters;
import io.vantage.network.topology.Topology;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.PortCounterReader;
import io.vantage.server.admin.PortCounterReader.Reading;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.CounterApi;
import io.vantage.server.api.network.CounterCsv;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.http.ConcurrencyLimit;
import io.vantage.server.http.HttpExchange;
import io.vantage.server.http.ResponseStream;
import io.vantage.server.switches.SwitchRequests;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Serves counters for one request, which blocks its HTTP thread. */
record CounterResource(
    PortCounterReader reader, SwitchRequests requests, ConcurrencyLimit streams, HttpExchange http)
    implements CounterApi {
  static final int MAX_STREAMS = 16;

  @Override
  public CountersResponse getCounters(Optional<DatapathId> dpid, Optional<Integer> seconds) {
    Supplier<Reading> read = () -> dpid.map(reader::readOne).orElseGet(() -> reader.readAll(dpid));
    Reading first = read.get();
    seconds.ifPresent(
        interval -> Await.time(System.nanoTime() + TimeUnit.SECONDS.toNanos(interval)));
    return toResponse(first, seconds.isEmpty() ? first : read.get());
  }

  @Override
  public List<TableResponse> listTables(Optional<DatapathId> dpid) {
    return Await.all(
            reader.state().switches(dpid),
            id -> requests.tableCounters(id).thenApply(tables -> toResponses(id, tables)),
            Duration.ofSeconds(2))
        .values()
        .stream()
        .flatMap(List::stream)
        .sorted(Comparator.comparing(TableResponse::dpid).thenComparing(TableResponse::table))
        .toList();
  }

  private static List<TableResponse> toResponses(DatapathId dpid, List<TableCounters> tables) {
    Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
    return tables.stream()
        .filter(it -> it.rules() > 0 || it.lookups() > 0)
        .map(it -> new TableResponse(dpid, it.table(), it.rules(), it.lookups(), it.matches(), now))
        .toList();
  }

  @Override
  public RawResponse exportCounters(Optional<DatapathId> dpid, Optional<Integer> seconds) {
    String csv = CounterCsv.HEADER + CounterCsv.lines(getCounters(dpid, seconds));
    return new RawResponse("text/csv; charset=utf-8", csv.getBytes(UTF_8));
  }

  @Override
  public InputStream followCounters(Optional<DatapathId> dpid, int seconds) {
    Runnable release = streams.acquire(Optional.empty());
    ResponseStream out = http.beginEventStream();
    CountDownLatch disconnected = new CountDownLatch(1);
    out.onDisconnect(disconnected::countDown);
    try {
      Optional<Reading> before = Optional.empty();
      while (true) {
        long next = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Reading now = reader.readAll(dpid);
        String data = new String(Json.write(toResponse(before.orElse(now), now)), UTF_8);
        if (!out.write(("event: counters\ndata: " + data + "\n\n").getBytes(UTF_8)).get()
            || disconnected.await(next - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          return InputStream.nullInputStream();
        }
        before = Optional.of(now);
      }
    } catch (InterruptedException | ExecutionException | ApiException replicaHasStopped) {
      return InputStream.nullInputStream();
    } finally {
      out.end();
      release.run();
    }
  }

  /** Returns the counters of the second reading. It has no rates if both readings are the same. */
  private CountersResponse toResponse(Reading before, Reading now) {
    Topology topology = reader.state().topology();
    Map<ConnectPoint, ConnectPoint> peers = new HashMap<>();
    topology.links().forEach(link -> peers.put(link.from(), link.to()));
    List<PortCountersResponse> ports = new ArrayList<>();
    for (DatapathId dpid : now.samples().keySet()) {
      PortSample sample = now.samples().get(dpid);
      for (PortCounters counters : sample.counters().values()) {
        ConnectPoint point = new ConnectPoint(dpid, counters.port());
        Optional<Port> port = Optional.ofNullable(topology.ports().get(point));
        Optional<PortRates> rates =
            sample.ratesSince(before.samples().getOrDefault(dpid, sample), counters.port());
        ports.add(
            new PortCountersResponse(
                dpid,
                new PortNumber(counters.port()),
                port.map(Port::name),
                port.map(Port::speedKbps).orElse(0L),
                Optional.ofNullable(peers.get(point)),
                CounterApi.ifSupported(counters.receivedPackets()),
                CounterApi.ifSupported(counters.receivedBytes()),
                CounterApi.ifSupported(counters.receivedErrors()),
                CounterApi.ifSupported(counters.receivedDropped()),
                CounterApi.ifSupported(counters.sentPackets()),
                CounterApi.ifSupported(counters.sentBytes()),
                CounterApi.ifSupported(counters.sentErrors()),
                CounterApi.ifSupported(counters.sentDropped()),
                rates.map(PortRates::receivedBitsPerSecond),
                rates.map(PortRates::sentBitsPerSecond)));
      }
    }
    return new CountersResponse(now.time(), ports, now.missing());
  }
}
