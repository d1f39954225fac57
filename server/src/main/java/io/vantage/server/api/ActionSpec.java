package io.vantage.server.api;

import io.vantage.model.rule.Action;
import io.vantage.model.text.ActionText;
import java.util.List;

/**
 * The actions of a rule as a client has written them. They are parsed together with the rule,
 * because their meaning can depend on its match and its switch.
 */
public record ActionSpec(List<String> items) {

  public static ActionSpec of(List<Action> actions) {
    return new ActionSpec(actions.stream().map(ActionText::text).toList());
  }

  public String text() {
    return String.join(",", items);
  }
}
