package io.vantage.apps.facts;

/** Says that an app switches every frame that a rule sends to the table of sources. */
public record SwitchesFrames() {}
