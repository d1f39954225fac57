/** Authenticates replicas to each other with TLS. */
package io.vantage.cluster.tls;
