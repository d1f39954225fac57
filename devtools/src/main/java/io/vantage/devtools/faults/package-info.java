/**
 * Runs fault-injection tests of the real controller in deterministic simulation. The replicas are
 * assembled as in {@code vantage replica run}. A seed determines their load and their faults, such
 * as crashes and network cuts, while checkers verify the guarantees of docs/concepts/guarantees.md.
 */
package io.vantage.devtools.faults;
