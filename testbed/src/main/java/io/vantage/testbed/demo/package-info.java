/**
 * Implements {@code vantage demo}, which shows a new user in one minute how SEER moves a leader and
 * how the network survives a crash.
 */
package io.vantage.testbed.demo;
