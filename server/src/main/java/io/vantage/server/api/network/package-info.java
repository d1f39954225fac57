/** The operations about switches, ports, links and hosts, and those that diagnose them. */
package io.vantage.server.api.network;
