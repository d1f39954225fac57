/** Moves pairs of hosts from congested links to paths with spare capacity. */
package io.vantage.apps.traffic;
