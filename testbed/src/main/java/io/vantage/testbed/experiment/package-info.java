/**
 * Compares leader placement strategies in deterministic simulation ({@code vantage evaluate}), and
 * validates the simulation against a live cluster ({@code vantage experiment}).
 *
 * <p>Every strategy serves the same requests under the same injections. A <i>cell</i> is one
 * combination of parameters. A <i>trial</i> is a cell with one seed, and has one <i>run</i> for
 * each strategy and each fixed leader.
 */
package io.vantage.testbed.experiment;
