/**
 * Takes the measurements on which SEER decides. Every replica measures its load, its round-trip
 * times and its requests, and sends them to all others as telemetry (block MC in the paper).
 */
package io.vantage.seer.measurement;
