/**
 * Implements a load balancer, which spreads the connections to a virtual address over healthy
 * backend hosts.
 */
package io.vantage.apps.balancer;
