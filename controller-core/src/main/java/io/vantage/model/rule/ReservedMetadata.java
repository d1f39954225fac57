package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.layout.TableLayout;
import java.util.List;
import java.util.Optional;

/** Keeps the rules of users away from the metadata bits and the registers that Vantage needs. */
public final class ReservedMetadata {
  /** The registers with which the apps are combined. */
  public static final List<Field> REGISTERS =
      List.of(Field.REG8, Field.REG9, Field.REG10, Field.REG11);

  private ReservedMetadata() {}

  /**
   * Checks that a user's actions do not set any of the {@link TableLayout#RESERVED_METADATA} or
   * {@link #REGISTERS}, with which a packet could evade the policies.
   *
   * @throws IllegalArgumentException if they do
   */
  public static void checkUntouched(List<Action> actions) {
    for (Action action : actions) {
      if (action instanceof Action.WriteActions set) {
        checkUntouched(set.actions());
      }
      checkArgument(
          !(action instanceof Action.Pause),
          "Vantage reserves controller(pause). A packet handler with a match pauses its packets");
      checkArgument(
          action.writtenField().filter(REGISTERS::contains).isEmpty(),
          "Vantage reserves reg8 to reg11. Use another register, such as reg0");
      checkArgument(
          (metadataSetBy(action) & TableLayout.RESERVED_METADATA) == 0,
          "Vantage reserves the bits 40 to 43 of metadata. Use other bits, or a register such as reg0");
    }
  }

  private static long metadataSetBy(Action action) {
    if (action instanceof Action.WriteMetadata write) {
      return write.value();
    } else if (!action.writtenField().equals(Optional.of(Field.METADATA))) {
      return 0;
    } else if (action instanceof Action.Load load) {
      return load.value() << load.to().offset();
    }
    return action instanceof Action.Move move
        ? move.to().mask().longValue()
        : ((Action.SetField) action).field().value();
  }
}
