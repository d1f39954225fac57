package io.vantage.northbound;

import io.vantage.network.NetworkView;
import java.util.List;

/**
 * Lets the settings record of an app check itself against the network. The check runs whenever the
 * settings are changed and whenever the apps are listed, even if the app is not running.
 */
public interface CheckedSettings {
  /**
   * A problem because of which the settings do not work as intended.
   *
   * @param text a message for users that names the setting, the problem and its consequence
   * @param harmful true for an error, and false for a warning. A change of the settings that
   *     introduces an error is refused
   */
  record Finding(String text, boolean harmful) {}

  /**
   * Returns the problems in the current network. It may be called on any thread, and must not
   * block.
   */
  List<Finding> check(NetworkView network);
}
