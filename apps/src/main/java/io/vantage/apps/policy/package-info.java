/**
 * Provides what the policy apps ("acl", "limits", "mirror", "balancer" and "segments") have in
 * common: selecting traffic ({@link io.vantage.apps.policy.TrafficSelector}), turning an ordered
 * list of policy entries into flow rules ({@link io.vantage.apps.policy.RuleList}), and checking
 * settings against the network ({@link io.vantage.apps.policy.Findings}).
 */
package io.vantage.apps.policy;
