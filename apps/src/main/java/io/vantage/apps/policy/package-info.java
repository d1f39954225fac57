/**
 * Shared by the apps that want rules on switches: the difference between what they have requested
 * and what they want ({@link io.vantage.apps.policy.Changes}), its reconciler for rules that depend
 * on settings ({@link io.vantage.apps.policy.RuleReconciler}), and settings written as lines.
 */
package io.vantage.apps.policy;
