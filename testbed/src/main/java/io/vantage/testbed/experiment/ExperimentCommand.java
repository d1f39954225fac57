package io.vantage.testbed.experiment;

import picocli.CommandLine.Command;

/** Implements {@code vantage experiment}, which only groups its subcommands. */
@Command(
    name = "experiment",
    description = "Validates the simulation against a live cluster.",
    footer = {"  vantage experiment run --replicas 3"},
    subcommands = ExperimentRunCommand.class)
public final class ExperimentCommand {}
