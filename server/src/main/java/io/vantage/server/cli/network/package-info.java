/** The commands for switches, ports, links, hosts and flow rules. */
package io.vantage.server.cli.network;
