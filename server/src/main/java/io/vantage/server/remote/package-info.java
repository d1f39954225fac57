/**
 * Connects apps that run in other processes, such as Python apps. Each such app is connected to one
 * replica, its <em>home</em>, and gets the packet-ins of all switches there. This package does not
 * depend on the protocol of the connection.
 */
package io.vantage.server.remote;
