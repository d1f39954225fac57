/**
 * Generates packet-ins in the style of cbench. Each switch is only a socket, and one thread with
 * plain buffers serves all of them, so that the controller is the bottleneck.
 */
package io.vantage.devtools.load;
