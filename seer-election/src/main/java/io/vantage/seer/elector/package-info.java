/**
 * The only part of SEER that acts: reads the telemetry, asks the strategy, and transfers
 * leadership.
 */
package io.vantage.seer.elector;
