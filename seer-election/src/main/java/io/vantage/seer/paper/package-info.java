/**
 * Implements SEER as section III of the paper describes it, with the parameters of section IV. It
 * serves for comparison, and uses no clock, thread or I/O.
 */
package io.vantage.seer.paper;
