/**
 * Tests an app without a network: simulated switches, links and hosts under the real dispatcher and
 * the real replicated state of one or more replicas, in one process.
 */
package io.vantage.kit;
