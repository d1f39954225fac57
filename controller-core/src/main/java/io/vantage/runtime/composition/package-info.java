/**
 * Builds the rules that lead a packet through the tables of all apps, and finds the apps that
 * contradict each other. {@link io.vantage.network.Composition} explains the principle.
 */
package io.vantage.runtime.composition;
