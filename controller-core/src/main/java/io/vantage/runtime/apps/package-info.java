/**
 * Starts, isolates and stops the apps of one replica, and implements their {@link
 * io.vantage.northbound.AppContext}. {@link io.vantage.runtime.apps.Apps} is the entry point.
 */
package io.vantage.runtime.apps;
