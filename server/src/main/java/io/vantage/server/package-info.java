/**
 * Runs one replica as a process. {@code Controller} and {@code ReplicaServer} are the composition
 * root, which connects all parts with plain constructors. The subpackages contain the
 * configuration, the command line and the REST API.
 */
package io.vantage.server;
