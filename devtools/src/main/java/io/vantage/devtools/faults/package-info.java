/**
 * Looks for defects of the real controller in virtual time. Replicas that are assembled as by
 * {@code vantage node} live through crashes, cuts and load determined by a seed, while a witness
 * checks the promises of docs/guarantees.md.
 */
package io.vantage.devtools.faults;
