/**
 * The operations about the controller itself, such as its replicas, leaders, backups and tokens.
 */
package io.vantage.server.api.cluster;
