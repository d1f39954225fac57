/**
 * Defines the API for apps. An app implements {@link io.vantage.northbound.App}, and uses the
 * network through its {@link io.vantage.northbound.AppContext}. It needs no OpenFlow library.
 */
package io.vantage.northbound;
