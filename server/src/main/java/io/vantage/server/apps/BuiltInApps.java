package io.vantage.server.apps;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.collect.ImmutableSortedMap.toImmutableSortedMap;
import static java.util.Comparator.naturalOrder;

import io.vantage.apps.fragments.Fragments;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;

/** Lists the apps that are part of Vantage. */
public final class BuiltInApps {
  private static final Map<String, InternalApp> BY_NAME =
      ServiceLoader.load(App.class).stream()
          .map(provider -> (InternalApp) provider.get())
          .collect(toImmutableSortedMap(naturalOrder(), App::name, app -> app));

  private BuiltInApps() {}

  public static Set<String> names() {
    return BY_NAME.keySet();
  }

  /**
   * Returns the apps that run unless they are stopped: the configured ones, those that they
   * require, and {@code fragments}, which the policy apps need.
   */
  public static Set<String> running(List<String> configured) {
    Set<String> names = new LinkedHashSet<>(List.of(Fragments.NAME));
    names.addAll(configured);
    configured.forEach(name -> names.addAll(create(name).requires()));
    return names;
  }

  /**
   * Returns the descriptor of an app, which can be started any number of times.
   *
   * @throws IllegalArgumentException if there is none with this name
   */
  public static InternalApp create(String name) {
    checkArgument(BY_NAME.containsKey(name), "this replica has no app %s", name);
    return BY_NAME.get(name);
  }

  /**
   * Returns why some apps cannot run together, or empty if they can. Other names than those of
   * built-in apps are ignored.
   */
  public static Optional<String> conflict(Set<String> names) {
    List<InternalApp> apps =
        names.stream().sorted().filter(BY_NAME::containsKey).map(BY_NAME::get).toList();
    List<String> forwarders =
        apps.stream().filter(InternalApp::isFallbackPacketHandler).map(App::name).toList();
    if (forwarders.size() > 1) {
      return Optional.of(
          String.join(" and ", forwarders)
              + " cannot run together, because each of them forwards all packets");
    }
    return apps.stream()
        .flatMap(app ->
            app.requires().stream()
                .filter(other -> !names.contains(other))
                .map(other ->
                    app.name() + " cannot run without " + other + ", which delivers its packets"))
        .findFirst();
  }

  /**
   * Returns whether an app is a built-in one that forwards. Its rules are removed when it stops.
   */
  public static boolean isForwarder(String name) {
    return BY_NAME.containsKey(name) && BY_NAME.get(name).isFallbackPacketHandler();
  }
}
