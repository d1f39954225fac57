package io.vantage.server.rest;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.NetworkCommand;
import io.vantage.network.RuleOwnership;
import io.vantage.server.admin.EntryCounterTable;
import io.vantage.server.admin.FlowRules;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.admin.SwitchAccess;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.CommitResponse;
import io.vantage.server.api.ETag;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.MeterApi;
import io.vantage.server.api.schema.Tagged;
import io.vantage.server.switches.SwitchRequests;
import java.util.List;
import java.util.Optional;

/** Serves the operations on meters. */
record MeterResource(ReplicatedState state, SwitchRequests requests, SwitchAccess access)
    implements MeterApi {
  @Override
  public List<MeterResponse> listMeters(Optional<DatapathId> dpid, EntryFilter filter) {
    List<MeterEntry> entries =
        state.switches(dpid).stream()
            .flatMap(each -> state.view().meters(each).stream())
            .filter(entry -> filter.accepts(entry.state(), entry.meter().owner()))
            .toList();
    EntryCounterTable counters =
        EntryCounterTable.read(
            Lists.transform(entries, entry -> entry.meter().dpid()), requests::meterCounters);
    return Lists.transform(
        entries,
        entry ->
            MeterResponse.of(
                entry,
                counters.get(entry.meter().dpid(), entry.meter().id()),
                counters.readAt(entry.meter().dpid())));
  }

  @Override
  public Tagged<MeterResponse> getMeter(DatapathId dpid, int id) {
    MeterEntry entry =
        ApiException.find(
            "switch " + dpid + " has no meter",
            Integer.toString(id),
            state.view().meters(dpid),
            each -> Integer.toString(each.meter().id()));
    return new Tagged<>(ETag.of(entry.revision()).text(), MeterResponse.of(entry));
  }

  @Override
  public CommitResponse putMeter(
      DatapathId dpid, int id, Optional<ETag> version, MeterRequest definition) {
    if (FlowRules.isApp(definition.owner())) {
      RuleOwnership.requireOwnMeter(state.view(), dpid, id, definition.owner());
    }
    return new CommitResponse(
        state.commit(version, new NetworkCommand.PutMeter(definition.toMeter(dpid, id))),
        access.withWarningIfNotInForce(List.of(), List.of(dpid)));
  }

  @Override
  public Commit removeMeter(
      DatapathId dpid, int id, Optional<ETag> version, Optional<String> owner) {
    if (state.view().meters(dpid).stream().noneMatch(each -> each.meter().id() == id)) {
      state.catchUp(dpid);
    }
    getMeter(dpid, id);
    owner.ifPresent(app -> RuleOwnership.requireOwnMeter(state.view(), dpid, id, app));
    return state.commit(version, new NetworkCommand.RemoveMeter(dpid, id));
  }
}
