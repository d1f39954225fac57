/**
 * Builds the networks that {@code --topology} names. The numbering is Mininet's: switch sK has the
 * datapath ID K, host hK has the address 10.0.0.K, and ports are numbered in the order in which
 * links are added.
 */
package io.vantage.testbed.topology;
