/**
 * Emulates OpenFlow switches, hosts and links in one process, and connects them to real controllers
 * over TCP. {@link io.vantage.testbed.emulation.EmulatedNetwork} is the entry point.
 */
package io.vantage.testbed.emulation;
