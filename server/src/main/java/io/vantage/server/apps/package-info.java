/**
 * Installs, starts and stops apps. The desired state of each app is part of the replicated
 * configuration. The jars are copied between replicas, and an app is installed only once a majority
 * has its jar.
 */
package io.vantage.server.apps;
