package io.vantage.runtime.apps;

import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the rules that an instance of a Java app has stored soon after its start. After an
 * upgrade, they tell its rules from those that the old version has left. Thread-safe.
 */
public final class AddedRules {
  /** How long after its start an instance remembers its rules. */
  public static final Duration LIFETIME = Duration.ofMinutes(2);

  private final AppRuntime app;
  private final Map<FlowKey, FlowRule> rules = new ConcurrentHashMap<>();
  private volatile boolean isRecording;

  AddedRules(AppRuntime app) {
    this.app = app;
  }

  /** Starts to remember. Call it before the app starts. */
  void begin() {
    isRecording = true;
    app.thread.schedule(
        LIFETIME,
        () -> {
          isRecording = false;
          rules.clear();
        });
  }

  void added(Collection<FlowRule> stored) {
    if (isRecording) {
      stored.forEach(rule -> rules.put(rule.key(), rule));
    }
  }

  void removed(Collection<FlowKey> keys) {
    keys.forEach(rules::remove);
  }

  /**
   * Returns those of some keys that the instance may need. It needs all if it no longer knows its
   * rules, or has a {@link io.vantage.northbound.RuleReconciler}, which removes the others itself.
   */
  public List<FlowKey> neededAmong(List<FlowKey> keys) {
    return isRecording && app.context.registrations.workReports.isEmpty()
        ? keys.stream().filter(rules::containsKey).toList()
        : keys;
  }

  /** Stores those of some removed rules again that the instance has added in the meantime. */
  public void restore(List<FlowKey> removed) {
    List<FlowRule> needed = removed.stream().map(rules::get).filter(Objects::nonNull).toList();
    if (!needed.isEmpty()) {
      var _ = app.context.commits.addPlaced(needed);
    }
  }
}
