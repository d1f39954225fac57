/**
 * What SEER decides on: every replica measures its load, its round-trip times and its requests, and
 * sends them to all others as telemetry (block MC of the paper).
 */
package io.vantage.seer.measurement;
