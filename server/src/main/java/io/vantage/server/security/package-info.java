/**
 * Certificates, access tokens and the audit log. This package depends neither on HTTP nor on the
 * transport between replicas.
 */
package io.vantage.server.security;
