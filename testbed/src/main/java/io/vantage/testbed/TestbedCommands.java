package io.vantage.testbed;

import io.vantage.server.cli.CommandGroup;
import io.vantage.server.cli.CommandProvider;
import io.vantage.testbed.demo.DemoCommand;
import io.vantage.testbed.emulation.SimulateCommand;
import io.vantage.testbed.experiment.ExperimentCommand;
import io.vantage.testbed.experiment.PlacementCommand;
import io.vantage.testbed.topology.LocationsCommand;
import io.vantage.testbed.topology.SitesCommand;
import io.vantage.testbed.wan.WanCommand;
import java.util.List;

/** Adds the testbed's commands to {@code vantage}. */
public final class TestbedCommands implements CommandProvider {
  @Override
  public List<Class<?>> commands(CommandGroup group) {
    return switch (group) {
      case START -> List.of(DemoCommand.class);
      case NETWORK, OPERATIONS -> List.of();
      case EXPERIMENTS ->
          List.of(
              ExperimentCommand.class,
              PlacementCommand.class,
              SitesCommand.class,
              WanCommand.class,
              LocationsCommand.class,
              SimulateCommand.class,
              WarmUpCommand.class);
    };
  }
}
