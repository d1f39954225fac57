/**
 * Helpers that all parts of the OpenFlow side use. All state for a switch is confined to that
 * switch's event loop, and {@link io.vantage.openflow.session.SwitchLoop} runs timers and callbacks
 * there.
 */
package io.vantage.openflow.session;
