package io.vantage.server.cli.cluster;

import io.vantage.server.api.cluster.UpgradeApi;
import io.vantage.server.api.cluster.UpgradeApi.SupportedLevel;
import io.vantage.server.api.cluster.UpgradeApi.UpgradeResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands for a rolling upgrade. */
@Command(name = "upgrade", description = "Shows, holds or finishes a rolling upgrade.")
final class UpgradeCommands {
  private static final int FINISH_SECONDS = 100;

  @Command(
      description = "Shows the feature level of the cluster and of each replica.",
      footer = "  vantage cluster upgrade status")
  static void status(@Mixin ReadOptions api) {
    api.show(
        () -> api.of(UpgradeApi.class).getUpgrade(),
        upgrade -> {
          new Columns<SupportedLevel>()
              .add("REPLICA", SupportedLevel::id)
              .add(
                  "SUPPORTS LEVEL", replica -> replica.supported().map(String::valueOf).orElse("?"))
              .print(upgrade.replicas(), api.out());
          api.out().println(summary(upgrade));
        });
  }

  @Command(
      description = {
        "Keeps the feature level, so that you can still roll back.",
        "The level then rises only with 'vantage cluster upgrade finish'."
      },
      footer = "  vantage cluster upgrade hold")
  static void hold(@Mixin ApiOptions api) {
    api.printCommit(api.of(UpgradeApi.class).holdUpgrade(), "the level rises only on request");
  }

  @Command(
      description = {
        "Raises the feature level now, which rules out a rollback.",
        "Without this command, the level rises an hour after the last replica was upgraded."
      },
      footer = "  vantage cluster upgrade finish")
  static void finish(
      @Mixin ApiOptions api,
      @Option(
              names = "--force",
              description =
                  "Continues even if some replicas are unreachable. You must upgrade them before"
                      + " you start them again.")
          boolean force) {
    UpgradeResponse upgrade = api.of(UpgradeApi.class, FINISH_SECONDS).finishUpgrade(force);
    api.print(upgrade, summary(upgrade));
  }

  private static String summary(UpgradeResponse upgrade) {
    String text = "the cluster is at level " + upgrade.level();
    if (upgrade.level() >= upgrade.supported()) {
      return text
          + ", the highest of this release"
          + (upgrade.held() ? ", and will be held there after an upgrade" : "");
    } else if (upgrade.obstacle().isPresent()) {
      return text + ". Level " + upgrade.supported() + " has to wait: " + upgrade.obstacle().get();
    } else if (upgrade.held()) {
      return text + ", and held there until 'vantage cluster upgrade finish'";
    }
    return text
        + ". It goes to level "
        + upgrade.supported()
        + " within an hour, or with 'vantage cluster upgrade finish'";
  }
}
