package io.vantage.apps.reactive;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;

/**
 * Connects hosts in the classic way of OpenFlow: the first packet between two hosts goes to the
 * controller, which installs rules along their shortest path. So every new flow costs a packet-in
 * and a commit. That makes the app a good first read, and a load for experiments with SEER. For a
 * network that should just work, use the app "forwarding".
 */
@AutoService(App.class)
public final class Reactive implements InternalApp {
  public static final String NAME = "reactive";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Installs rules for each new pair of hosts.";
  }

  @Override
  public boolean isFallbackPacketHandler() {
    return true;
  }

  @Override
  public void start(InternalContext context) {
    new ReactiveForwarder(context).start();
  }
}
