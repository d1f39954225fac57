/**
 * Implements the classic learning switch. Each switch learns from the source addresses that it
 * sees, and from the hosts that other apps have learned. Nothing is replicated, so a new leader
 * starts to learn again.
 */
package io.vantage.apps.learningswitch;
