/**
 * Tools for developers of Vantage: fault-injection tests, benchmarks, and the generator of the
 * documentation site. The tests of this module are the end-to-end tests. Nothing here is shipped.
 */
package io.vantage.devtools;
