/** The Java client of the REST API. The command line, the testbed and the tests all use it. */
package io.vantage.server.client;
