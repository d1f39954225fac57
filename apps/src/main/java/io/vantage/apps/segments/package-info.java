/**
 * Implements segments, which are virtual layer-2 networks that share the switches. Inside the
 * network every frame has the VLAN of its segment, so anything that separates VLANs also separates
 * segments.
 */
package io.vantage.apps.segments;
