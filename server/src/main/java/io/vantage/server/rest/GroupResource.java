package io.vantage.server.rest;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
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
import io.vantage.server.api.rules.GroupApi;
import io.vantage.server.api.schema.Tagged;
import io.vantage.server.switches.SwitchRequests;
import java.util.List;
import java.util.Optional;

/** Serves the operations on groups. */
record GroupResource(ReplicatedState state, SwitchRequests requests, SwitchAccess access)
    implements GroupApi {
  @Override
  public List<GroupResponse> listGroups(Optional<DatapathId> dpid, EntryFilter filter) {
    List<GroupEntry> entries =
        state.switches(dpid).stream()
            .flatMap(each -> state.view().groups(each).stream())
            .filter(entry -> filter.accepts(entry.state(), entry.group().owner()))
            .toList();
    EntryCounterTable counters =
        EntryCounterTable.read(
            Lists.transform(entries, entry -> entry.group().dpid()), requests::groupCounters);
    return Lists.transform(
        entries,
        entry ->
            GroupResponse.of(
                entry,
                counters.get(entry.group().dpid(), entry.group().id()),
                counters.readAt(entry.group().dpid())));
  }

  @Override
  public Tagged<GroupResponse> getGroup(DatapathId dpid, long id) {
    GroupEntry entry =
        ApiException.find(
            "switch " + dpid + " has no group",
            Long.toString(id),
            state.view().groups(dpid),
            each -> Integer.toUnsignedString(each.group().id()));
    return new Tagged<>(ETag.of(entry.revision()).text(), GroupResponse.of(entry));
  }

  @Override
  public CommitResponse putGroup(
      DatapathId dpid, long id, Optional<ETag> version, GroupRequest definition) {
    if (FlowRules.isApp(definition.owner())) {
      RuleOwnership.requireOwnGroup(state.view(), dpid, (int) id, definition.owner());
    }
    Group group = definition.toGroup(dpid, (int) id);
    Commit commit = state.commit(version, new NetworkCommand.PutGroup(group));
    return new CommitResponse(
        commit,
        access.withWarningIfNotInForce(
            state.warnings(List.of(commit), missing -> missing.warnings(group)), List.of(dpid)));
  }

  @Override
  public Commit removeGroup(
      DatapathId dpid, long id, Optional<ETag> version, Optional<String> owner) {
    if (state.view().groups(dpid).stream().noneMatch(each -> each.group().id() == (int) id)) {
      state.catchUp(dpid);
    }
    getGroup(dpid, id);
    owner.ifPresent(app -> RuleOwnership.requireOwnGroup(state.view(), dpid, (int) id, app));
    return state.commit(version, new NetworkCommand.RemoveGroup(dpid, (int) id));
  }
}
