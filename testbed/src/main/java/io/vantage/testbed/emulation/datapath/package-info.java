/**
 * Implements the behaviour of an OpenFlow switch without the wire format: flow tables, groups,
 * meters and ports. Rules are those of {@link io.vantage.model}, and arrive in the messages of
 * {@link io.vantage.southbound}. All state is confined to the event loop of the switch.
 */
package io.vantage.testbed.emulation.datapath;
