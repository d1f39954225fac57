/**
 * Describes experiments, reads them from files, and generates their requests and disturbances from
 * a seed.
 */
package io.vantage.testbed.experiment.plan;
