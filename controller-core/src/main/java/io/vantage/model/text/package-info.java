/**
 * Rules as text, in the syntax of {@code ovs-ofctl}. The command line, the REST API and apps all
 * use these classes, so that a rule is written in the same way everywhere.
 */
package io.vantage.model.text;
