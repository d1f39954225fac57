/**
 * What operators do with a running cluster: move leaders and switches, drain replicas, change rules
 * and intents, and ask about health, alarms and logs. Nothing here knows HTTP.
 *
 * <p>The methods block the calling thread, always with a deadline. They report failures with an
 * {@link io.vantage.server.api.ApiException}.
 */
package io.vantage.server.admin;
