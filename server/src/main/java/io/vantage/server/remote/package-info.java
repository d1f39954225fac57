/**
 * Apps that run in other processes, such as Python apps. Each is connected to one replica, its
 * home, and gets the packet-ins of all switches there. Knows nothing of the connection's protocol.
 */
package io.vantage.server.remote;
