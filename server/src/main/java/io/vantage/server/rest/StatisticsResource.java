package io.vantage.server.rest;

import io.vantage.apps.statistics.Alarm;
import io.vantage.apps.statistics.Statistics;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.PartitionLog;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.network.DampedPort;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

@Description("Alarms.")
record StatisticsResource(ApiContext backend) {
  private enum Trouble {
    UTILISATION,
    ERRORS,
    FLAPS,
    DAMPED,
    UNREACHABLE,
    DUPLICATE_ID,
    NO_MAJORITY,
    STATE_DIFFERS,
    UPDATE_SKIPPED
  }

  @Description("An alarm about a port, a switch or the cluster.")
  private record AlarmAnswer(
      Optional<DatapathId> dpid,
      Optional<Json.PortNumber> port,
      @Description("Kind of alarm.") Trouble kind,
      @Description("When it was raised, for example 2026-01-31T12:00:00Z.") Optional<Instant> since,
      @Description("Description with the figures at that time, or with how to fix it.")
          String what) {}

  @Route(
      value = "GET alarms",
      notes =
          "Port alarms other than `damped` are raised by the statistics app,"
              + " and exist only while it runs.")
  @Description("Lists the active alarms")
  List<AlarmAnswer> listAlarms(Optional<DatapathId> dpid) {
    List<DatapathId> switches = backend.switches(dpid);
    List<AlarmAnswer> alarms = new ArrayList<>();
    if (dpid.isEmpty()) {
      backend
          .outage()
          .ifPresent(why -> alarms.add(alarm(Optional.empty(), Trouble.NO_MAJORITY, why)));
      backend.cluster().others().stream()
          .filter(backend.isSilent())
          .map(id -> alarm(Optional.empty(), Trouble.UNREACHABLE, id + " does not answer"))
          .forEach(alarms::add);
      for (PartitionLog log : backend.cluster().partitions().values()) {
        log.alarms().forEach(alarm -> alarms.add(raised(log, alarm)));
      }
    }
    for (DatapathId each : switches) {
      unreachable(each)
          .ifPresent(why -> alarms.add(alarm(Optional.of(each), Trouble.UNREACHABLE, why)));
      backend
          .ways()
          .apply(each)
          .twin()
          .ifPresent(why -> alarms.add(alarm(Optional.of(each), Trouble.DUPLICATE_ID, why)));
    }
    DampedPort.all(backend.view(), System.currentTimeMillis()).stream()
        .filter(damped -> switches.contains(damped.port().dpid()))
        .forEach(damped -> alarms.add(raised(damped)));
    backend.view().states(Statistics.NAME, StateKey.ofMap(Statistics.MAP)).values().stream()
        .filter(entry -> Alarm.kindOf(entry.key().key()).isPresent())
        .map(StatisticsResource::raised)
        .filter(alarm -> switches.contains(alarm.dpid().orElseThrow()))
        .forEach(alarms::add);
    return alarms;
  }

  private Optional<String> unreachable(DatapathId dpid) {
    SwitchInfo known = backend.view().topology().switches().get(dpid);
    if (known == null) {
      return Optional.empty(); // forgotten
    }
    Optional<String> loss = backend.access().loss(dpid);
    return loss.isPresent() || known.connected()
        ? loss
        : Optional.of("not connected to any replica");
  }

  private static AlarmAnswer alarm(Optional<DatapathId> dpid, Trouble kind, String what) {
    return new AlarmAnswer(dpid, Optional.empty(), kind, Optional.empty(), what);
  }

  private static AlarmAnswer raised(PartitionLog log, PartitionAlarm alarm) {
    return new AlarmAnswer(
        Optional.empty(),
        Optional.empty(),
        Trouble.valueOf(alarm.kind().name()),
        Optional.of(alarm.since()),
        "partition " + log.id() + ": " + alarm.what());
  }

  private static AlarmAnswer raised(DampedPort damped) {
    return new AlarmAnswer(
        Optional.of(damped.port().dpid()),
        Optional.of(new Json.PortNumber(damped.port().port())),
        Trouble.DAMPED,
        Optional.of(Instant.ofEpochMilli(damped.sinceMillis())),
        "the port or its link flaps, and is not used until it is stable; check the cable");
  }

  private static AlarmAnswer raised(StateEntry entry) {
    String key = entry.key().key();
    Alarm alarm = Alarm.parse(entry.value());
    return new AlarmAnswer(
        Optional.of(Alarm.portOf(key).dpid()),
        Optional.of(new Json.PortNumber(Alarm.portOf(key).port())),
        Trouble.valueOf(Alarm.kindOf(key).orElseThrow().name()),
        Optional.of(Instant.ofEpochMilli(alarm.sinceMillis())),
        alarm.what());
  }
}
