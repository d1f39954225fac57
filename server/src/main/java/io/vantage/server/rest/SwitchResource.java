package io.vantage.server.rest;

import io.vantage.model.DatapathId;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.network.SwitchMove;
import io.vantage.network.names.Names;
import io.vantage.network.topology.Topology;
import io.vantage.server.admin.ManualMoves;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.admin.SwitchAccess;
import io.vantage.server.admin.SwitchConnectivity;
import io.vantage.server.api.Commit;
import io.vantage.server.api.network.SwitchApi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Serves the operations on switches. */
record SwitchResource(ReplicatedState state, SwitchAccess access, ManualMoves moves)
    implements SwitchApi {
  @Override
  public List<SwitchResponse> listSwitches() {
    return list(state.topology());
  }

  List<SwitchResponse> list(Topology topology) {
    Names names = state.names();
    return topology.switches().keySet().stream()
        .map(dpid -> toResponse(dpid, topology, names))
        .toList();
  }

  @Override
  public SwitchResponse getSwitch(DatapathId dpid) {
    return toResponse(dpid, state.topology(), state.names());
  }

  private SwitchResponse toResponse(DatapathId dpid, Topology topology, Names names) {
    Optional<SwitchInfo> info = Optional.ofNullable(topology.switches().get(dpid));
    SwitchConnectivity connectivity = access.of(dpid);
    Optional<String> problem = access.whyUnreachable(dpid);
    return new SwitchResponse(
        dpid,
        names.of(Names.Kind.SWITCH, dpid),
        info.filter(SwitchInfo::connected).isPresent() && problem.isEmpty(),
        info.map(known -> known.version().toString()),
        info.map(SwitchInfo::tables),
        info.map(SwitchInfo::description).orElse(SwitchDescription.UNKNOWN),
        topology.portsOf(dpid).size(),
        state.view().partitionOf(dpid),
        Optional.ofNullable(state.view().moves().get(dpid)).map(SwitchMove::to),
        state.masterOf(dpid),
        connectivity.relay(),
        connectivity.connected(),
        problem);
  }

  @Override
  public Commit forgetSwitch(DatapathId dpid) {
    return state.forgetSwitch(dpid);
  }

  @Override
  public SwitchMoveResponse moveSwitch(DatapathId dpid, SwitchMoveRequest move) {
    return moves.moveSwitch(dpid, move.partition(), Duration.ofMillis(move.timeoutMs()));
  }
}
