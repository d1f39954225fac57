package io.vantage.server.admin;

import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.IntentStatus;
import io.vantage.apps.intent.Intents;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AddToCounter;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkCommand.RemoveState;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Stores intents in the replicated state of the intents app, which installs their rules. */
public record IntentStore(ReplicatedState state) {
  private static final String MAP = StateKey.ofMap(Intents.MAP);

  /** Returns the stored intents by name. */
  public Map<String, StateEntry> all() {
    return state.view().states(Intent.OWNER, MAP);
  }

  /** Returns the same intents without copying them. */
  public Collection<StateEntry> inOrder() {
    return state.view().entries(Intent.OWNER, MAP);
  }

  /** Returns a stored intent, or fails with status 404. */
  public StateEntry get(String name) {
    return state
        .view()
        .state(keyOf(name))
        .orElseThrow(() -> ApiException.notFound("no intent", name, all().keySet()));
  }

  /** Returns the status that the app has reported for exactly this version of an intent. */
  public IntentStatus statusOf(StateEntry intent) {
    return IntentStatus.of(
        state
            .view()
            .state(
                new StateKey(Intent.OWNER, StateKey.ofMap(Intents.STATUS_MAP), intent.key().key()))
            .map(StateEntry::value),
        intent.version());
  }

  /** Adds an intent, or replaces the one with this name and keeps its number. */
  public StateEntry put(String name, Optional<String> app, Function<IntentId, Intent> definition) {
    requireOwner(name, app);
    Optional<StateEntry> before = state.view().state(keyOf(name));
    Optional<Intent> current =
        before.flatMap(stored -> IntentCodec.decode(stored.value()).intent());
    Intent intent = definition.apply(current.map(Intent::id).orElseGet(this::newId));
    long version = before.map(StateEntry::version).orElse(PutState.ABSENT);
    if (!current.equals(Optional.of(intent))
        && !compareAndSet(name, IntentCodec.encode(intent, app), version)) {
      throw changedMeanwhile(name);
    }
    return state.view().state(keyOf(name)).orElseThrow(() -> changedMeanwhile(name));
  }

  /**
   * Adds an intent and uses its generated number as its name. A number is skipped if another intent
   * already has it as its name.
   */
  public StateEntry add(Function<IntentId, Intent> definition) {
    while (true) {
      IntentId id = newId();
      String name = id.toString();
      if (compareAndSet(name, IntentCodec.encode(definition.apply(id)), PutState.ABSENT)) {
        return state.view().state(keyOf(name)).orElseThrow(() -> changedMeanwhile(name));
      }
    }
  }

  /** Operators may change all intents, and apps only their own. */
  private void requireOwner(String name, Optional<String> app) {
    app.ifPresent(owner ->
        state
            .view()
            .state(keyOf(name))
            .ifPresent(stored -> IntentCodec.decode(stored.value()).requireOwner(owner, name)));
  }

  public Commit remove(String name, Optional<String> app) {
    requireOwner(name, app);
    StateKey key = get(name).key();
    return state.commit(new RemoveState(state.view().partitionOf(key), key, PutState.ANY_VERSION));
  }

  private IntentId newId() {
    StateKey counter = new StateKey(Intent.OWNER, StateKey.COUNTERS, Intents.NUMBERS);
    NetworkCommand increment = new AddToCounter(state.view().partitionOf(counter), counter, 1);
    return new IntentId(Math.toIntExact(Await.commit(state.network().submit(increment)).value()));
  }

  /**
   * Stores an intent and waits until this replica has it. Returns false if the stored intent does
   * not have the expected version.
   */
  private boolean compareAndSet(String name, String intent, long expectedVersion) {
    StateKey key = keyOf(name);
    try {
      state.commit(new PutState(state.view().partitionOf(key), key, intent, expectedVersion));
      return true;
    } catch (ApiException e) {
      if (e.status() == ApiException.PRECONDITION_FAILED) {
        return false;
      }
      throw e;
    }
  }

  private static ApiException changedMeanwhile(String name) {
    return ApiException.conflict(
        "intent " + name + " was changed by another request. Send it again");
  }

  /** Returns the key under which an intent is stored. */
  public static StateKey keyOf(String name) {
    return new StateKey(Intent.OWNER, MAP, name);
  }

  /** Describes a failed intent between two hosts, if there is one. */
  Optional<String> failureBetween(MacAddress one, MacAddress other) {
    for (StateEntry entry : all().values()) {
      if (IntentCodec.decode(entry.value()).intent().orElse(null) instanceof Intent.HostToHost pair
          && List.of(one, other).containsAll(List.of(pair.a().mac(), pair.b().mac()))) {
        IntentStatus status = statusOf(entry);
        if (status.state() == IntentStatus.State.FAILED) {
          return Optional.of(
              "the intent %s has failed: %s".formatted(entry.key().key(), status.reason()));
        }
      }
    }
    return Optional.empty();
  }
}
