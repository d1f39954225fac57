/**
 * The part of SEER that acts on the cluster. It reads the telemetry, asks the strategy for
 * decisions, and transfers leadership.
 */
package io.vantage.seer.elector;
