/**
 * Procedures of several steps that an operator starts: draining a replica, upgrading the cluster,
 * and moving a switch to another partition.
 */
package io.vantage.network.maintenance;
