/** The stream of events, and the JSON of each event. */
package io.vantage.server.api.events;
