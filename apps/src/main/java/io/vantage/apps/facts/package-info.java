/**
 * All that the built-in apps may know about each other (ADR 62). One app publishes these records
 * with a {@link io.vantage.northbound.FactPublisher}, and others read them as {@link
 * io.vantage.northbound.Facts}.
 */
package io.vantage.apps.facts;
