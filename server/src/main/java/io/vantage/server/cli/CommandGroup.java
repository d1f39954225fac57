package io.vantage.server.cli;

/** The headings under which {@code vantage --help} lists the commands, in order. */
public enum CommandGroup {
  START("Getting started"),
  NETWORK("Network and apps"),
  OPERATIONS("Operations"),
  EXPERIMENTS("Experiments");

  final String heading;

  CommandGroup(String heading) {
    this.heading = heading;
  }
}
