/** Carries requests between replicas over TCP. */
package io.vantage.cluster.transport;
