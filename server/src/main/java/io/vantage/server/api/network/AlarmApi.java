package io.vantage.server.api.network;

import io.vantage.model.DatapathId;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Route;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Lists what is wrong with the cluster and its switches. */
@Description("Alarms.")
public interface AlarmApi {
  /** The kinds of alarms. */
  enum AlarmKind {
    LINK_DOWN,
    SMALL_MTU,
    DAMPED,
    LOOP,
    ADDRESS_CONFLICT,
    UNREACHABLE,
    DUPLICATE_ID,
    UNSUPPORTED_VERSION,
    AWAITS_RESTORE,
    REFUSED,
    BLOCKED,
    NO_MAJORITY,
    REPLICA_FAULT,
    CLOCK_DIFFERS,
    APP_CRASHED,
    APP_WITHOUT_STANDBY,
    APP_CONFLICT,
    UNREADABLE_FACT,
    STATE_DIFFERS,
    UPDATE_SKIPPED
  }

  @Description("An alarm about a port, a switch or the cluster.")
  record AlarmResponse(
      Optional<DatapathId> dpid,
      Optional<PortNumber> port,
      @Description("Name of the switch or port.") Optional<String> name,
      @Description("Kind of alarm.") AlarmKind kind,
      @Description("When it was raised, for example 2026-01-31T12:00:00Z.") Optional<Instant> since,
      @Description("The measured values, or how to fix the problem.") String message) {}

  @Route(
      value = "GET alarms",
      diagnostic = true,
      notes =
          "The alarm `damped` marks a port that is avoided because it goes up and down"
              + " too often.")
  @Description("Lists the active alarms")
  List<AlarmResponse> listAlarms(Optional<DatapathId> dpid);
}
