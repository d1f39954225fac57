/**
 * Makes the whole network one IPv4 and IPv6 router (ADR 56).
 *
 * <p>The first switch routes a packet and readdresses it to its next hop. The other switches only
 * deliver it. {@link io.vantage.apps.router.RouterRules} computes these rules, and {@link
 * io.vantage.apps.router.Responder} handles the packets that they send to the controller.
 */
package io.vantage.apps.router;
