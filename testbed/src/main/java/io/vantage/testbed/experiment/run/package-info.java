/** Runs experiments in simulation or on live replicas, and summarises the response times. */
package io.vantage.testbed.experiment.run;
