package io.vantage.apps.facts;

import io.vantage.model.ConnectPoint;
import io.vantage.model.layout.Stage;

/**
 * Flooded frames must pass the table of {@link Stage#RECEIVERS} before they leave by this port. The
 * app that floods sends them out if no rule of a policy matches there.
 */
public record FilteredPort(ConnectPoint port) {}
