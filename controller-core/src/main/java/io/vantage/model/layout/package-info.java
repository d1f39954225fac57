/**
 * How the built-in apps share a switch. {@link io.vantage.model.layout.Stage} declares every table
 * and its owner, and {@link io.vantage.model.layout.TableLayout} the priorities, metadata bits and
 * IDs.
 */
package io.vantage.model.layout;
