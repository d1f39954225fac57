/**
 * Implements SEER as sections IV-B and IV-C of the paper describe it, with the parameters of
 * section V. It serves for comparison, and uses no clock, thread or I/O.
 */
package io.vantage.seer.paper;
