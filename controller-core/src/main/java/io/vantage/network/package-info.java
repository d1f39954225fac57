/**
 * The replicated state of the network. Commands change it, a deterministic state machine applies
 * them, every replica reads it from a local view, and events report each change.
 */
package io.vantage.network;
