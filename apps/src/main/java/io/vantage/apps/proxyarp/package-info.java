/**
 * Answers ARP requests and IPv6 neighbour solicitations for known hosts, so that the requests need
 * not be flooded.
 */
package io.vantage.apps.proxyarp;
