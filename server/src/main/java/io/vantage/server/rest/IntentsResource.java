package io.vantage.server.rest;

import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.apps.intent.Intents;
import io.vantage.apps.intent.StoredIntent;
import io.vantage.cluster.PartitionId;
import io.vantage.model.Host;
import io.vantage.network.NetworkCommand.AddToCounter;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import io.vantage.network.Receipt;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.server.apps.DesiredApp;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.rest.IntentJson.IntentAnswer;
import io.vantage.server.rest.IntentJson.IntentSent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Intents: connections between hosts or ports that the controller keeps up. They are in the
 * replicated state of the intents app.
 */
@Description("Connections between hosts or ports that the controller keeps up.")
record IntentsResource(ApiContext backend) {
  private static final String MAP = StateKey.ofMap(Intents.MAP);
  private static final Duration READ_YOUR_WRITE = Duration.ofSeconds(10);

  /** Placeholder for validating a request before the intent gets its number. */
  private static final IntentId NO_NUMBER = new IntentId(IntentId.MAX);

  @Route("GET intents")
  @Description("Lists the intents")
  List<IntentAnswer> listIntents(
      @Description("Only intents in this state.") Optional<IntentStatus.State> state) {
    Optional<String> idle = idle();
    return backend.view().states(Intent.OWNER, MAP).values().stream()
        .map(stored -> answer(stored, idle))
        .filter(intent -> state.isEmpty() || intent.state() == state.get())
        .toList();
  }

  /** Returns why no intent is maintained, if that is so. */
  private Optional<String> idle() {
    DesiredApp app = backend.apps().list().get(Intent.OWNER);
    return app != null && app.run()
        ? Optional.empty()
        : Optional.of("app " + Intent.OWNER + " is not running, so intents are not maintained");
  }

  private IntentAnswer answer(StateEntry stored, Optional<String> idle) {
    String key = stored.key().key();
    StateKey ofStatus = new StateKey(Intent.OWNER, StateKey.ofMap(Intents.STATUS_MAP), key);
    IntentStatus status =
        backend
            .view()
            .state(ofStatus)
            .flatMap(told -> IntentCodec.decodeStatus(told.value()))
            .filter(told -> told.version() == stored.version())
            .orElseGet(() -> IntentStatus.unknown(stored.version()));
    StoredIntent read = IntentCodec.decode(stored.value());
    return read.intent()
        .map(intent -> IntentAnswer.of(key, intent, status, idle.orElse(status.reason())))
        .orElseGet(() -> IntentAnswer.unreadable(key, read.error()));
  }

  @Route("GET intents/{intent}")
  @Description("Returns an intent with its state and paths")
  IntentAnswer getIntent(Json.Key intent) {
    return answer(require(intent), idle());
  }

  private Optional<StateEntry> stored(String key) {
    return backend.view().state(where(key));
  }

  private StateEntry require(Json.Key intent) {
    return stored(intent.name())
        .orElseThrow(
            () ->
                Problem.notFound(
                    "no intent", intent.name(), backend.view().states(Intent.OWNER, MAP).keySet()));
  }

  @Route(value = "PUT intents/{intent}", notes = "Has no effect if the stored intent is the same.")
  @Description("Adds or replaces an intent")
  IntentAnswer putIntent(Json.Key intent, IntentSent body) {
    check(body);
    String key = intent.name();
    Optional<StateEntry> before = stored(key);
    Optional<Intent> known = before.flatMap(stored -> IntentCodec.decode(stored.value()).intent());
    Intent wanted = body.as(known.map(Intent::id).orElseGet(this::newId), this::host);
    long version = before.map(StateEntry::version).orElse(PutState.ABSENT);
    if (!known.equals(Optional.of(wanted)) && !put(key, wanted, version)) {
      throw changedMeanwhile(key);
    }
    return shown(key);
  }

  @Route("POST intents")
  @Description("Adds an intent, with its number as the ID")
  IntentAnswer addIntent(IntentSent body) {
    check(body);
    IntentId id = newId();
    while (!put(id.toString(), body.as(id, this::host), PutState.ABSENT)) { // a client's ID
      id = newId();
    }
    return shown(id.toString());
  }

  /** Refuses an impossible intent before it takes a number. */
  private void check(IntentSent body) {
    if (body.as(NO_NUMBER, this::host) instanceof Intent.HostToHost pair
        && body.vlan().isEmpty()
        && body.a().get().mac().isEmpty()
        && body.b().get().mac().isEmpty()
        && backend.view().topology().host(pair.b().mac(), pair.b().vlan()).isEmpty()) {
      throw Problem.badRequest(
          "b", "is not on VLAN %d like the first host".formatted(pair.b().vlan()));
    }
  }

  private Host host(String end, HostName name) {
    return backend.find(
        name,
        known ->
            Problem.badRequest(
                end,
                "no host has the address %s; %s (a host is known once it has sent a packet)"
                    .formatted(name, known)));
  }

  private IntentId newId() {
    StateKey where = new StateKey(Intent.OWNER, StateKey.COUNTERS, Intents.NUMBERS);
    return new IntentId(
        Math.toIntExact(backend.commit(new AddToCounter(partition(where), where, 1)).value()));
  }

  /** Stores an intent; returns false if there is another version than expected. */
  private boolean put(String key, Intent intent, long expected) {
    StateKey where = where(key);
    try {
      Receipt receipt =
          backend.commit(
              new PutState(partition(where), where, IntentCodec.encode(intent), expected));
      ApiContext.await(
          backend.network().await(receipt, READ_YOUR_WRITE),
          READ_YOUR_WRITE.plusSeconds(1),
          "stored, but this replica has not applied it yet");
      return true;
    } catch (Problem problem) {
      if (problem.status == Problem.STALE) {
        return false;
      }
      throw problem;
    }
  }

  private IntentAnswer shown(String key) {
    return stored(key).map(entry -> answer(entry, idle())).orElseThrow(() -> changedMeanwhile(key));
  }

  private static Problem changedMeanwhile(String key) {
    return Problem.conflict("intent " + key + " was changed by another request; send it again");
  }

  @Route("DELETE intents/{intent}")
  @Description("Deletes an intent; its flow rules are deleted soon after")
  Receipt removeIntent(Json.Key intent) {
    StateKey where = require(intent).key();
    return backend.commit(new RemoveState(partition(where), where, PutState.ANY_VERSION));
  }

  private static StateKey where(String key) {
    return new StateKey(Intent.OWNER, MAP, key);
  }

  private PartitionId partition(StateKey key) {
    return backend.view().partitionOf(key);
  }
}
