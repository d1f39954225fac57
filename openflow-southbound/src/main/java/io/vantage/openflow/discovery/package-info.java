/**
 * Discovers the links between switches. The master of each switch sends signed LLDP and BDDP probes
 * out of every port. A probe that arrives at another switch proves that there is a link.
 */
package io.vantage.openflow.discovery;
