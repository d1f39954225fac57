/** The operations about apps and their data, including intents and routes. */
package io.vantage.server.api.apps;
