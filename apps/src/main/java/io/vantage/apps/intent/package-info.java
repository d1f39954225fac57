/**
 * Implements intents, which describe traffic that the network should carry between hosts or ports.
 *
 * <p>{@link io.vantage.apps.intent.IntentCompiler} computes the rules for an intent, {@link
 * io.vantage.apps.intent.ChangePlan} orders the change from one set of rules to another, and {@link
 * io.vantage.apps.intent.TopologyChange} finds the intents that a change affects. These three have
 * no side effects. The app {@link io.vantage.apps.intent.Intents} uses them, and {@link
 * io.vantage.apps.intent.IntentCodec} defines the stored format.
 */
package io.vantage.apps.intent;
