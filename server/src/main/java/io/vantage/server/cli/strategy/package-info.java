/** Runs placement strategies that are written in Python, for a cluster or an experiment. */
package io.vantage.server.cli.strategy;
