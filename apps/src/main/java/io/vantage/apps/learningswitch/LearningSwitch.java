package io.vantage.apps.learningswitch;

import com.google.auto.service.AutoService;
import io.vantage.apps.support.MacLearner;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Match;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;

/**
 * Acts as a classic learning switch. It learns the port of each MAC address on each switch,
 * forwards to known addresses with ephemeral flow rules (which are not replicated), and floods
 * everything else along the spanning tree. Each VLAN is learned separately.
 */
@AutoService(App.class)
public final class LearningSwitch implements InternalApp {
  static final String NAME = "learning-switch";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Makes each switch learn addresses.";
  }

  @Override
  public boolean isFallbackPacketHandler() {
    return true;
  }

  @Override
  public void start(InternalContext context) {
    context.onPacketIn(
        PacketKind.ORDINARY, new MacLearner(context, Stage.FORWARDING, Match.ANY)::handle);
  }
}
