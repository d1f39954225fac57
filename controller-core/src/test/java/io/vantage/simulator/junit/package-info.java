/** Tests in simulated time. */
package io.vantage.simulator.junit;
