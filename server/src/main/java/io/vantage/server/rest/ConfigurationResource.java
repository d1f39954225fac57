package io.vantage.server.rest;

import com.google.common.collect.Maps;
import io.vantage.apps.fragments.Fragments;
import io.vantage.network.GatewayMode;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateKey;
import io.vantage.northbound.DesiredRules;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.Composer;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.admin.SeerControl;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.ETag;
import io.vantage.server.api.Key;
import io.vantage.server.api.cluster.ConfigurationApi;
import io.vantage.server.api.schema.Tagged;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.Secrets;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.switches.PortSetting;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Serves the shared configuration, for one request.
 *
 * @param isInternal selects the keys that clients can neither see nor change
 */
record ConfigurationResource(
    ReplicatedState state,
    SeerControl seer,
    AppControl apps,
    Predicate<String> isInternal,
    Secrets secrets)
    implements ConfigurationApi {

  @Override
  public List<ConfigurationResponse> listConfiguration() {
    return state.view().configuration().entrySet().stream()
        .filter(entry -> !isInternal.test(entry.getKey()))
        .map(entry ->
            new ConfigurationResponse(
                entry.getKey(), secrets.hideInConfiguration(entry.getKey(), entry.getValue())))
        .toList();
  }

  @Override
  public Tagged<ConfigurationResponse> getConfiguration(Key key) {
    ConfigurationResponse entry =
        ApiException.find(
            "no configuration key", key.name(), listConfiguration(), ConfigurationResponse::key);
    return new Tagged<>(ETag.of(entry.value()).text(), entry);
  }

  @Override
  public Commit putConfiguration(Key key, Optional<ETag> version, ConfigurationRequest request) {
    requireWritable(key.name());
    if (key.name().equals(SeerSettings.STRATEGY_KEY)) {
      seer.requireStrategy("value", request.value());
    } else if (key.name().equals(GatewayMode.KEY)) {
      requireFreeSwitches(request.value());
    }
    try {
      PortSetting.check(key.name(), request.value());
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("value", e.getMessage());
    }
    if (version.isPresent()) {
      return replace(key.name(), version.get(), Optional.of(request.value()));
    }
    // Programs write values at a high rate, so the response does not wait for this replica's view.
    var command = new NetworkCommand.SetConfiguration(key.name(), request.value());
    return state.commitAll(List.of(command)).getFirst();
  }

  @Override
  public Commit removeConfiguration(Key key, Optional<ETag> version) {
    requireWritable(key.name());
    getConfiguration(key);
    return version.isPresent()
        ? replace(key.name(), version.get(), Optional.empty())
        : state.commit(new NetworkCommand.RemoveConfiguration(key.name()));
  }

  private void requireWritable(String key) {
    if (isInternal.test(key)) {
      throw ApiException.conflict(key + " is internal to the cluster");
    } else if (key.startsWith(Apps.KEY_PREFIX)) {
      throw ApiException.conflict(key + " belongs to an app. Change it through the apps API");
    }
  }

  /** Changes a value if it has this version, both on this replica and when the change commits. */
  private Commit replace(String key, ETag version, Optional<String> value) {
    String current = state.view().configuration().get(key);
    if (current == null) {
      throw ApiException.preconditionFailed(key + " has no value on this replica");
    } else if (!version.equals(ETag.ANY) && !version.equals(ETag.of(current))) {
      throw ApiException.preconditionFailed(key + " has another value on this replica");
    }
    return state.commit(new NetworkCommand.ReplaceConfiguration(key, current, value));
  }

  /** An external controller would silently end the work of apps and rules, such as a firewall. */
  private void requireFreeSwitches(String version) {
    if (GatewayMode.parse(version).isEmpty()) {
      throw ApiException.badRequest("value", "must be 1.0, 1.3 or 1.4");
    }
    if (GatewayMode.isOn(state.view())) {
      return;
    }
    Set<String> owners = new TreeSet<>(Maps.filterValues(apps.list(), DesiredApp::run).keySet());
    state
        .topology()
        .connected()
        .forEach(dpid ->
            DesiredRules.rulesOn(state.view(), dpid).forEach(rule -> owners.add(rule.owner())));
    owners.removeAll(Set.of(StateKey.CORE, Composer.OWNER, Fragments.NAME));
    apps.strategies().forEach(owners::remove);
    if (!owners.isEmpty()) {
      throw ApiException.conflict(
          "an external controller needs the switches for itself. First run: "
              + owners.stream()
                  .map(owner -> "vantage app stop " + owner + " --clear")
                  .collect(Collectors.joining(" && ")));
    }
  }
}
