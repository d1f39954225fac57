package io.vantage.server.apps;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.collect.ImmutableSortedMap.toImmutableSortedMap;
import static java.util.Comparator.naturalOrder;

import io.vantage.apps.fragments.Fragments;
import io.vantage.northbound.App;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.ServiceLoader.Provider;
import java.util.Set;

/** Lists the apps that are part of Vantage. */
public final class BuiltInApps {
  private static final Map<String, App> BY_NAME =
      ServiceLoader.load(App.class).stream()
          .map(Provider::get)
          .collect(toImmutableSortedMap(naturalOrder(), App::name, app -> app));

  private BuiltInApps() {}

  public static Set<String> names() {
    return BY_NAME.keySet();
  }

  /**
   * Returns the apps that run unless they are stopped: the configured ones, and {@code fragments},
   * which the policy apps need.
   */
  public static Set<String> running(List<String> configured) {
    Set<String> names = new LinkedHashSet<>(List.of(Fragments.NAME));
    names.addAll(configured);
    return names;
  }

  /**
   * Returns the descriptor of an app, which can be started any number of times.
   *
   * @throws IllegalArgumentException if there is none with this name
   */
  public static App create(String name) {
    checkArgument(BY_NAME.containsKey(name), "this replica has no app %s", name);
    return BY_NAME.get(name);
  }
}
