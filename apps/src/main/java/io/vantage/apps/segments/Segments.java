package io.vantage.apps.segments;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.List;
import java.util.Optional;

/**
 * Divides the network into segments, which are virtual layer-2 networks whose hosts cannot reach
 * the hosts of other segments. A switch tags each incoming frame with the VLAN of its segment, and
 * its {@link Egress} table removes the tag when the frame leaves. So all other apps simply see one
 * VLAN per segment. The leader of the system partition applies a change of the settings in the
 * phases of a {@link Rollout}.
 */
@AutoService(App.class)
public final class Segments implements InternalApp {
  public static final String NAME = "segments";

  /**
   * The settings of the app.
   *
   * @param segments one line per segment, such as {@code sales ports=1/1,2/1 vlan=10}
   */
  public record Settings(List<String> segments) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var _ = DesiredMembership.parse(segments);
      segments = List.copyOf(segments);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (segments.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "segments");
      findings.forEachLine(segments, Segment::parse, segment -> segment.check(findings));
      findings.checkSwitches("Nothing is forwarded there");
      findings.checkBundles();
      return findings.finish(NAME);
    }
  }

  /** Returns whether a change of the segments is still being rolled out. */
  public static boolean isChanging(NetworkView view) {
    return RolloutStore.isInProgress(view);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Isolates virtual networks.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    new RolloutDriver(context).start();
  }
}
