/**
 * Implements a DHCP server (RFC 2131). Its leases are replicated, so a host keeps its address
 * whichever replica answers.
 */
package io.vantage.apps.dhcp;
