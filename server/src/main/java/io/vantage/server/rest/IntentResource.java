package io.vantage.server.rest;

import static java.util.function.Predicate.not;

import com.google.common.collect.Lists;
import io.vantage.apps.facts.Gateway;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.apps.intent.StoredIntent;
import io.vantage.apps.router.RouterApp;
import io.vantage.model.Host;
import io.vantage.network.FactStore;
import io.vantage.network.StateEntry;
import io.vantage.network.names.UnknownNameException;
import io.vantage.path.PathPair;
import io.vantage.server.admin.HostFinder;
import io.vantage.server.admin.IntentStore;
import io.vantage.server.admin.PagedList;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.HostName;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.IntentApi;
import io.vantage.server.api.apps.IntentRequest;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves the operations on intents. */
record IntentResource(IntentStore store, HostFinder hosts, AppControl apps) implements IntentApi {
  @Override
  public List<IntentResponse> listIntents(Optional<IntentStatus.State> state) {
    Optional<String> appStopped = appStopped();
    Collection<StateEntry> all = store.inOrder();
    return new PagedList<>(
        List.of(
            state.isEmpty()
                ? all
                : all.stream().filter(stored -> isIn(state.get(), stored)).toList()),
        page -> Lists.transform(page, stored -> toResponse(stored, appStopped)));
  }

  /** An intent that cannot be read has failed, whatever its status says. */
  private boolean isIn(IntentStatus.State wanted, StateEntry stored) {
    boolean isReported = store.statusOf(stored).state() == wanted;
    BooleanSupplier isReadable = () -> IntentCodec.decode(stored.value()).intent().isPresent();
    return wanted == IntentStatus.State.FAILED
        ? isReported || !isReadable.getAsBoolean()
        : isReported && isReadable.getAsBoolean();
  }

  @Override
  public IntentResponse getIntent(Key intent) {
    return toResponse(store.get(intent.name()), appStopped());
  }

  @Override
  public IntentResponse putIntent(Key intent, Optional<String> owner, IntentRequest definition) {
    return toResponse(store.put(idOf(intent, owner), owner, validated(definition)), appStopped());
  }

  @Override
  public IntentResponse addIntent(IntentRequest definition) {
    return toResponse(store.add(validated(definition)), appStopped());
  }

  @Override
  public Commit removeIntent(Key intent, Optional<String> owner) {
    return store.remove(idOf(intent, owner), owner);
  }

  private static String idOf(Key intent, Optional<String> owner) {
    return owner.map(app -> StoredIntent.idOf(app, intent.name())).orElse(intent.name());
  }

  /**
   * Validates a request before the intent gets its number, so that invalid requests do not use up
   * the limited numbers.
   */
  private Function<IntentId, Intent> validated(IntentRequest request) {
    Function<IntentId, Intent> definition = id -> request.toIntent(id, this::findHost);
    Intent intent = definition.apply(new IntentId(IntentId.MAX));
    if (intent instanceof Intent.HostToHost pair && isRouted(pair)) {
      throw ApiException.badRequest(
          "b",
          "is in another subnet than the first host. Their packets take the router's paths, which an intent cannot change");
    } else if (intent instanceof Intent.HostToHost pair
        && request.vlan().isEmpty()
        && request.a().get().mac().isEmpty()
        && request.b().get().mac().isEmpty()
        && store.state().topology().host(pair.b().mac(), pair.b().vlan()).isEmpty()) {
      throw ApiException.badRequest(
          "b", "is not on VLAN " + pair.b().vlan() + " like the first host");
    }
    return definition;
  }

  private boolean isRouted(Intent.HostToHost pair) {
    List<Host> known =
        Stream.of(pair.a(), pair.b())
            .flatMap(end -> store.state().topology().host(end.mac(), end.vlan()).stream())
            .toList();
    return known.size() == 2
        && apps.list().get(RouterApp.NAME).run()
        && RouteResource.settings(apps).table(List.of()).separates(known.get(0), known.get(1));
  }

  private Host findHost(String field, HostName name) {
    String message = "no host has the address %s. %s (a host is known once it has sent a packet)";
    try {
      hosts.search(List.of(name));
    } catch (UnknownNameException e) {
      throw ApiException.badRequest(field, e.getMessage());
    }
    return hosts.find(
        name, known -> ApiException.badRequest(field, message.formatted(name, known)));
  }

  private Optional<String> appStopped() {
    DesiredApp app = apps.list().get(Intent.OWNER);
    return app != null && app.run()
        ? Optional.empty()
        : Optional.of("app " + Intent.OWNER + " is not running, so intents are not maintained");
  }

  private IntentResponse toResponse(StateEntry entry, Optional<String> appStopped) {
    String name = entry.key().key();
    StoredIntent stored = IntentCodec.decode(entry.value());
    if (stored.intent().isEmpty()) {
      return new IntentResponse(
          name,
          Optional.empty(),
          0,
          IntentStatus.State.FAILED,
          stored.error(),
          List.of(),
          IntentRequest.UNREADABLE);
    }
    IntentStatus status = store.statusOf(entry);
    return new IntentResponse(
        name,
        stored.app(),
        stored.intent().get().id().number(),
        status.state(),
        appStopped.or(() -> routingNote(stored.intent().get(), status)).orElse(status.reason()),
        status.routes().stream().map(IntentResource::toPath).toList(),
        IntentRequest.of(stored.intent().get()));
  }

  private Optional<String> routingNote(Intent intent, IntentStatus status) {
    return !(intent instanceof Intent.HostToHost)
            && status.reason().isEmpty()
            && !FactStore.read(store.state().view(), Gateway.class).isEmpty()
        ? Optional.of(
            "it carries only packets within one subnet, not those that the app router routes")
        : Optional.empty();
  }

  private static IntentPath toPath(IntentStatus.Route route) {
    return new IntentPath(
        route.path().from(),
        route.path().to(),
        route.path().links(),
        route.backup().map(backup -> backup.links()),
        route.backup().map(backup -> new PathPair(route.path(), backup).disjoint()),
        Optional.of(route.unprotected()).filter(not(String::isEmpty)));
  }
}
