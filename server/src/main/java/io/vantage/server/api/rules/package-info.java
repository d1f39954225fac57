/** The operations about flow rules, groups and meters. */
package io.vantage.server.api.rules;
