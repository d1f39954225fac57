/**
 * Tracks hosts. It learns them from their packets, probes the silent ones, forgets those that are
 * gone, and limits spoofed addresses.
 */
package io.vantage.runtime.hosts;
