/**
 * What users ask of a switch directly, past the replicated state, through whichever replica can
 * reach the switch (ADR 46).
 */
package io.vantage.server.switches;
