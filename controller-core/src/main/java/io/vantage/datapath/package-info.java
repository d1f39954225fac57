/**
 * The model of an OpenFlow switch, without the wire format: flow tables, groups, meters, ports and
 * controller roles. Tests, experiments and the emulated demo all wrap their connections and faults
 * around it. All state is confined to the thread of the switch.
 */
package io.vantage.datapath;
