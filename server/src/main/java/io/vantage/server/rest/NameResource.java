package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;

import com.google.common.collect.Iterables;
import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.PortNumbers;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.names.DeclaredHost;
import io.vantage.network.names.Names;
import io.vantage.network.names.NetworkNames;
import io.vantage.server.admin.HostFinder;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.HostName;
import io.vantage.server.api.network.NameApi;
import io.vantage.server.api.network.NameApi.NameRequest;
import io.vantage.server.api.network.NameApi.NameResponse;
import io.vantage.server.api.schema.OneOrMany;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Serves the names of switches, ports, hosts and tables. */
record NameResource(ReplicatedState state, HostFinder hosts) implements NameApi {
  private static final int COMMANDS_AT_ONCE = 500;

  @Override
  public List<NameResponse> listNames(Optional<Names.Kind> only) {
    Names names = state.names();
    List<NameResponse> all = new ArrayList<>();
    for (Names.Kind kind : only.map(List::of).orElse(List.of(Names.Kind.values()))) {
      names.all(kind).forEach((id, name) -> all.add(new NameResponse(kind, id, name)));
    }
    return all;
  }

  @Override
  public Commit setName(NameRequest request) {
    Names names = state.names();
    Object target = idOf(request, names);
    request.name().ifPresent(name -> checkTarget(target, name));
    String id = target.toString();
    String key = NetworkNames.key(request.kind(), id);
    // Ports of different switches may share a name, such as "uplink".
    String scope = id.substring(0, id.indexOf('/') + 1);
    for (String other : names.idsOf(request.kind(), request.name().orElse(""))) {
      if (!other.equals(id) && other.startsWith(scope)) {
        throw ApiException.conflict(
            "another %s is already named %s"
                .formatted(request.kind(), request.name().orElseThrow()));
      }
    }
    return state.commit(
        request.name().isPresent()
            ? new NetworkCommand.SetConfiguration(key, request.name().get())
            : new NetworkCommand.RemoveConfiguration(key));
  }

  private void checkTarget(Object target, String name) {
    state.requireKnown(target);
    if (target instanceof ConnectPoint port) {
      checkField(state.topology().ports().containsKey(port), "target", "there is no port %s", port);
      checkField(
          !PortNumbers.isName(name.toLowerCase(Locale.ROOT)),
          "name",
          "%s is a reserved port of OpenFlow",
          name);
    }
  }

  private Object idOf(NameRequest request, Names names) {
    String target = request.target();
    try {
      return switch (request.kind()) {
        case SWITCH -> names.switchId(target);
        case PORT -> names.port(target);
        case TABLE -> names.table(target);
        case HOST -> hosts.macOf(HostName.parse(target));
      };
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("target", e.getMessage());
    }
  }

  @Override
  public List<NameResponse> declareHosts(OneOrMany<HostDeclaration> declarations) {
    Map<String, NetworkCommand> commands = new TreeMap<>();
    DeclaredHost.all(state.view())
        .forEach(old -> commands.put(old.key(), new NetworkCommand.RemoveConfiguration(old.key())));
    for (HostDeclaration each : declarations.all()) {
      DeclaredHost host =
          new DeclaredHost(
              each.name(), each.mac(), each.address().map(InetAddresses::forString), each.port());
      commands.put(host.key(), new NetworkCommand.SetConfiguration(host.key(), host.value()));
    }
    for (List<NetworkCommand> part : Iterables.partition(commands.values(), COMMANDS_AT_ONCE)) {
      state.awaitApplied(state.commitAll(part), Network.VIEW_TIMEOUT);
    }
    return listNames(Optional.of(Names.Kind.HOST));
  }
}
