package io.vantage.server.apps.supervisor;

import io.vantage.network.Fence;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.runtime.apps.Apps;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The desired state of an app, which is stored as JSON in the replicated configuration.
 *
 * <p>A new release is <em>on trial</em> until it has worked on some replica. If it fails before
 * that, it is refused, and the last good release takes its place again.
 *
 * @param run whether the app should run
 * @param attempt the number of the request. A new number restarts the app
 * @param reason why the cluster stopped the app by itself, or an empty string
 * @param release the release that should run
 * @param earlier the good releases before it, the newest first
 * @param refusal why the release of this request was refused, or an empty string
 */
public record DesiredApp(
    boolean run,
    long attempt,
    String reason,
    Release release,
    boolean isOnTrial,
    List<Release> earlier,
    String refusal) {
  private static final JsonMapper JSON = new JsonMapper();

  /** The state that is listed for a remote app, which has no stored state. */
  public static final DesiredApp REMOTE =
      new DesiredApp(true, 0, "", new Release("remote", "", 0), false, List.of(), "");

  /** Returns the state of a built-in app that nobody has started or stopped. */
  public static DesiredApp builtIn(boolean isConfigured) {
    return new DesiredApp(isConfigured, 0, "", Release.BUILT_IN, false, List.of(), "");
  }

  public boolean isBuiltIn() {
    return release.equals(Release.BUILT_IN);
  }

  public boolean isPython() {
    return release.isPython();
  }

  /** Returns the releases whose jars must be kept. */
  public Stream<Release> releases() {
    return isBuiltIn() ? Stream.empty() : Stream.concat(Stream.of(release), earlier.stream());
  }

  /** Returns the release that returns if the one on trial is refused. */
  Optional<Release> fallback() {
    return earlier.stream().findFirst().filter(any -> isOnTrial);
  }

  public static String key(String app) {
    return Apps.KEY_PREFIX + app;
  }

  /** Returns the app that a configuration key belongs to, or empty for other keys. */
  public static Optional<String> appOf(String key) {
    boolean isAppKey =
        key.startsWith(Apps.KEY_PREFIX) && key.indexOf('.', Apps.KEY_PREFIX.length()) < 0;
    return isAppKey ? Optional.of(key.substring(Apps.KEY_PREFIX.length())) : Optional.empty();
  }

  /**
   * Returns the state after a request to start or stop the app.
   *
   * @param stopReason why the cluster stops the app by itself, or an empty string
   */
  public DesiredApp next(boolean shouldRun, String stopReason) {
    return new DesiredApp(shouldRun, nextAttempt(), stopReason, release, isOnTrial, earlier, "");
  }

  /** Returns the state of an app that should run, but cannot. It is never stored. */
  public DesiredApp heldBack(String why) {
    return new DesiredApp(false, attempt, why, release, isOnTrial, earlier, refusal);
  }

  /** Returns the state after a request to run a release. */
  public DesiredApp withRelease(Release next) {
    if (next.equals(release)) {
      return next(/* shouldRun= */ true, "");
    }
    List<Release> good = isOnTrial ? earlier : releases().toList();
    return good.indexOf(next) == 0
        ? new DesiredApp(true, nextAttempt(), "", next, false, good.subList(1, good.size()), "")
        : new DesiredApp(true, nextAttempt(), "", next, true, good, "");
  }

  /** Returns the state after the release on trial has worked. One release before it is kept. */
  DesiredApp accepted() {
    return new DesiredApp(run, attempt, "", release, false, earlier.stream().limit(1).toList(), "");
  }

  /** Returns the state after the release on trial has failed. There must be a {@link #fallback}. */
  DesiredApp refused(String why) {
    return new DesiredApp(
        run, attempt, "", earlier.get(0), false, earlier.subList(1, earlier.size()), why);
  }

  /**
   * Lets a command that starts, stops or removes an app end the app's current run. The partitions
   * then refuse whatever a replica has decided for that run.
   */
  public static NetworkCommand withNewRun(NetworkView view, String app, NetworkCommand change) {
    return change.fencedBy(List.of(Fence.ofApp(view, app).next(System.currentTimeMillis())));
  }

  /** Returns an unused request number, even if the app was removed in the meantime. */
  private long nextAttempt() {
    return Math.max(attempt + 1, System.currentTimeMillis());
  }

  /** Returns the stored form. It leaves out what the states of earlier formats did not have. */
  public String text() {
    ObjectNode node =
        JSON.createObjectNode().put("run", run).put("attempt", attempt).put("reason", reason);
    if (!isBuiltIn()) {
      release.writeTo(node);
    }
    if (isOnTrial) {
      node.put("onTrial", true);
    }
    earlier.forEach(each -> each.writeTo(node.withArrayProperty("earlier").addObject()));
    if (!refusal.isEmpty()) {
      node.put("refusal", refusal);
    }
    return node.toString();
  }

  /** Parses the result of {@link #text}. Returns empty if the text is not JSON. */
  public static Optional<DesiredApp> parse(String text) {
    try {
      JsonNode node = JSON.readTree(text);
      return Optional.of(
          new DesiredApp(
              node.path("run").asBoolean(),
              node.path("attempt").asLong(),
              node.path("reason").asString(),
              Release.readFrom(node),
              node.path("onTrial").asBoolean(),
              node.path("earlier").valueStream().map(Release::readFrom).toList(),
              node.path("refusal").asString()));
    } catch (JacksonException e) {
      return Optional.empty();
    }
  }
}
