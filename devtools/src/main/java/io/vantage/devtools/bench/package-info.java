/** Benchmarks that start a cluster of their own, and measure fail-over, scale and CPU time. */
package io.vantage.devtools.bench;
