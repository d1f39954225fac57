/** The names that users give their switches, ports, hosts and tables. */
package io.vantage.network.names;
