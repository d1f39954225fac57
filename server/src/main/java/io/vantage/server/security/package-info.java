/**
 * Who a replica is and who may use it: certificates, tokens and the audit log. Knows neither HTTP
 * nor the transport between replicas.
 */
package io.vantage.server.security;
