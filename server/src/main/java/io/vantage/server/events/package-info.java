/**
 * The stream of events. Each replica keeps the latest events of every partition, so that a
 * subscriber can resume at any replica without missing one.
 */
package io.vantage.server.events;
