/** The commands for apps, intents and policies. */
package io.vantage.server.cli.apps;
