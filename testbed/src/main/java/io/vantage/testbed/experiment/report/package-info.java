/** Writes the results of experiments as tables, data files and charts. */
package io.vantage.testbed.experiment.report;
