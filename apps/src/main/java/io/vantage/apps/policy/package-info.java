/**
 * Shared by the apps that want rules on switches: settings written as lines, the traffic and hosts
 * that they select, the rules for an ordered list of them ({@link
 * io.vantage.apps.policy.RuleList}), the difference between what is requested and what is wanted
 * ({@link io.vantage.apps.support.RuleChanges}), and its reconciler ({@link
 * io.vantage.apps.support.RuleReconciler}).
 */
package io.vantage.apps.policy;
