/** How replicas prove their names to each other. */
package io.vantage.cluster.tls;
