package io.vantage.server.rest;

import io.vantage.apps.counters.PortRates;
import io.vantage.apps.counters.Sample;
import io.vantage.apps.statistics.Alarm;
import io.vantage.apps.statistics.Statistics;
import io.vantage.model.DatapathId;
import io.vantage.model.Device;
import io.vantage.model.PortCounters;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Port counters, read from the switches on request, and alarms. */
@Description("Port counters of switches, and alarms.")
record StatisticsResource(ApiContext backend) {
  /** Path of the port counters below a switch; serving them waits for the switch. */
  static final String COUNTERS = "/ports/counters";

  private static final Duration PATIENCE = Duration.ofSeconds(6);

  @Description(
      "Counters of a port since the switch started; those that the switch does not support are"
          + " missing.")
  private record PortCountersAnswer(
      DatapathId device,
      Json.PortNumber port,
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

  private enum Trouble {
    UTILISATION,
    ERRORS,
    FLAPS,
    UNREACHABLE,
    NO_MAJORITY
  }

  @Description("An alarm about a port, a switch or the cluster.")
  private record AlarmAnswer(
      Optional<DatapathId> device,
      Optional<Json.PortNumber> port,
      @Description("Kind of alarm.") Trouble kind,
      @Description("When it was raised, for example 2026-01-31T12:00:00Z.") Optional<Instant> since,
      @Description("Description with the figures at that time, or with how to fix it.")
          String what) {}

  @Route(
      value = "GET devices/{device}/ports/counters",
      notes = "Works on every replica, whichever one is the switch's master.")
  @Description("Reads the port counters of a switch")
  List<PortCountersAnswer> listPortCounters(
      DatapathId device,
      @Description("Also measures rates, over this many seconds. The response takes that long.")
          @Bounds(min = 1, max = 60)
          Optional<Integer> seconds) {
    Sample first = ask(device, 0);
    Sample last = seconds.map(delay -> ask(device, delay)).orElse(first);
    return last.counters().values().stream()
        .map(port -> shown(device, port, last.ratesSince(first, port.port())))
        .toList();
  }

  /** Reads the counters of a switch after a delay. */
  private Sample ask(DatapathId device, int seconds) {
    CompletableFuture<Sample> answer =
        CompletableFuture.supplyAsync(
                () -> backend.portCounters().apply(device),
                CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS))
            .thenCompose(Function.identity())
            .thenApply(counters -> Sample.of(counters, System.nanoTime()));
    return ApiContext.await(
        answer, PATIENCE.plusSeconds(seconds), "switch " + device + " did not return its counters");
  }

  private static PortCountersAnswer shown(
      DatapathId device, PortCounters port, Optional<PortRates> rates) {
    return new PortCountersAnswer(
        device,
        new Json.PortNumber(port.port()),
        known(port.receivedPackets()),
        known(port.receivedBytes()),
        known(port.receivedErrors()),
        known(port.receivedDropped()),
        known(port.sentPackets()),
        known(port.sentBytes()),
        known(port.sentErrors()),
        known(port.sentDropped()),
        rates.map(PortRates::receivedBitsPerSecond),
        rates.map(PortRates::sentBitsPerSecond));
  }

  private static OptionalLong known(long count) {
    return count < 0 ? OptionalLong.empty() : OptionalLong.of(count);
  }

  @Route(
      value = "GET alarms",
      notes = "Port alarms are raised by the statistics app, and exist only while it runs.")
  @Description("Lists the active alarms")
  List<AlarmAnswer> listAlarms(Optional<DatapathId> device) {
    List<DatapathId> devices = backend.devices(device);
    List<AlarmAnswer> alarms = new ArrayList<>();
    if (device.isEmpty()) {
      backend
          .outage()
          .ifPresent(why -> alarms.add(alarm(Optional.empty(), Trouble.NO_MAJORITY, why)));
      backend.cluster().others().stream()
          .filter(backend.isSilent())
          .map(id -> alarm(Optional.empty(), Trouble.UNREACHABLE, id + " does not answer"))
          .forEach(alarms::add);
    }
    for (DatapathId each : devices) {
      unreachable(each)
          .ifPresent(why -> alarms.add(alarm(Optional.of(each), Trouble.UNREACHABLE, why)));
    }
    backend.view().states(Statistics.NAME, StateKey.ofMap(Statistics.MAP)).values().stream()
        .filter(entry -> Alarm.kindOf(entry.key().key()).isPresent())
        .map(StatisticsResource::raised)
        .filter(alarm -> devices.contains(alarm.device().orElseThrow()))
        .forEach(alarms::add);
    return alarms;
  }

  private Optional<String> unreachable(DatapathId device) {
    Device known = backend.view().topology().devices().get(device);
    if (known == null) {
      return Optional.empty(); // forgotten
    }
    Optional<String> loss = backend.access().loss(device);
    return loss.isPresent() || known.connected()
        ? loss
        : Optional.of("not connected to any replica");
  }

  private static AlarmAnswer alarm(Optional<DatapathId> device, Trouble kind, String what) {
    return new AlarmAnswer(device, Optional.empty(), kind, Optional.empty(), what);
  }

  private static AlarmAnswer raised(StateEntry entry) {
    String key = entry.key().key();
    Alarm alarm = Alarm.parse(entry.value());
    return new AlarmAnswer(
        Optional.of(Alarm.portOf(key).device()),
        Optional.of(new Json.PortNumber(Alarm.portOf(key).port())),
        Trouble.valueOf(Alarm.kindOf(key).orElseThrow().name()),
        Optional.of(Instant.ofEpochMilli(alarm.sinceMillis())),
        alarm.what());
  }
}
