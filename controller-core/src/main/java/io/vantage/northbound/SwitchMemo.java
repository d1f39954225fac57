package io.vantage.northbound;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * Remembers for each switch a value that depends only on an app's rules there, and on the ports. It
 * compares the images that it is asked about, so its answer is never out of date. Thread-safe.
 */
public final class SwitchMemo<T> {
  private final BiFunction<OwnRules, DatapathId, T> compute;
  private final Map<DatapathId, Known<T>> values = new ConcurrentHashMap<>();

  private record Known<T>(RuleIndex rules, Map<ConnectPoint, Port> ports, T value) {}

  public SwitchMemo(BiFunction<OwnRules, DatapathId, T> compute) {
    this.compute = compute;
  }

  public T get(OwnRules own, DatapathId dpid) {
    NetworkView image = own.view().image();
    RuleIndex rules = image.rules(dpid);
    Map<ConnectPoint, Port> ports = image.topology().ports();
    Known<T> known = values.get(dpid);
    if (known != null && known.ports == ports && known.rules == rules) {
      return known.value;
    }
    T value =
        known != null && known.ports == ports && rules.sharesRulesWith(known.rules, own.owner())
            ? known.value
            : compute.apply(new OwnRules(image, own.owner()), dpid);
    values.put(dpid, new Known<>(rules, ports, value));
    return value;
  }
}
