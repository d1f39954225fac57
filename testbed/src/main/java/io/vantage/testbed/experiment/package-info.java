/** Implements the commands that compare strategies for leaders, and sites for replicas. */
package io.vantage.testbed.experiment;
