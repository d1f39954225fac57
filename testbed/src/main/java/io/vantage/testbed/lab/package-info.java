/**
 * Runs replicas as processes on this machine, with a network to control and a load of requests. The
 * demo, the experiments and the end-to-end tests use these classes.
 */
package io.vantage.testbed.lab;
