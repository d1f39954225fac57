package io.vantage.northbound;

import io.vantage.network.NetworkView;
import java.util.List;

/**
 * Implemented by the settings record of an app to have it checked against the network: whenever
 * somebody changes the settings, and whenever apps are listed. The app need not be running.
 */
public interface CheckedSettings {
  /**
   * Something that keeps settings from doing what they say.
   *
   * @param text for users: names the setting, and says what is wrong and what follows from that
   * @param harmful whether the setting can only do harm. A change that brings such a finding is
   *     refused; all others are warnings
   */
  record Finding(String text, boolean harmful) {}

  /** Returns what is wrong in the network as it is now. Called by any thread; must not block. */
  List<Finding> check(NetworkView network);
}
