package io.vantage.devtools.faults;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.RuleReconciler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.LocalDateTime;
import java.util.List;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The firewall of a user, which {@link AppRestarts} installs. It has one rule on each switch. */
public final class GuardApp implements App {
  static final String NAME = "guard";

  private static final int DENIED_PORT = 668;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void start(AppContext context) {
    RuleReconciler.onLeader(context)
        .setDesired((sw, _) -> DesiredRules.of(List.of(denial(sw.id()))));
  }

  private static FlowRule denial(DatapathId dpid) {
    return FlowRule.on(dpid)
        .match(MatchField.IPV4, MatchField.UDP, Field.UDP_DST.is(DENIED_PORT))
        .build();
  }

  /**
   * Returns the app's jar, which only names this class. Its bytes never vary, so that a seed
   * repeats its run.
   */
  static byte[] jar() {
    String manifest =
        "Manifest-Version: 1.0\nVantage-Api: 1\nVantage-App: %s\n\n"
            .formatted(GuardApp.class.getName());
    ZipEntry entry = new ZipEntry(JarFile.MANIFEST_NAME);
    entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      out.putNextEntry(entry);
      out.write(manifest.getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
