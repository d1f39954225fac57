/** The commands that start replicas and operate a cluster. */
package io.vantage.server.cli.cluster;
