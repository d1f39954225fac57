package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/**
 * A range of bits in a field, such as {@code reg0[0..15]}, for {@link Action.Load} and {@link
 * Action.Move}.
 *
 * @param offset the position of the first bit, where 0 is the least significant one
 */
@PublicApi
public record FieldSlice(Field field, int offset, int bits) {

  public FieldSlice {
    // For these two, Open vSwitch counts the bits of fields that have another layout.
    checkArgument(
        field != Field.IN_PORT && field != Field.VLAN_VID,
        "load and move do not support %s",
        field);
    checkArgument(
        offset >= 0 && bits > 0 && offset + bits <= field.width(),
        "%s has only the bits 0..%s",
        field,
        field.width() - 1);
  }

  /** Returns all bits of a field. */
  public static FieldSlice of(Field field) {
    return new FieldSlice(field, 0, field.width());
  }

  /** Returns these bits of the field's value. */
  public BigInteger read(MatchField value) {
    return toNumber(value).and(mask()).shiftRight(offset);
  }

  /** Returns the field's value with these bits replaced. */
  public MatchField write(MatchField value, BigInteger newBits) {
    BigInteger all = toNumber(value).andNot(mask()).or(newBits.shiftLeft(offset).and(mask()));
    return new MatchField(
        field, all.shiftRight(Long.SIZE).longValue(), all.longValue(), value.highMask(), -1);
  }

  /** Returns a number in which exactly these bits are set. */
  public BigInteger mask() {
    return BigInteger.ONE.shiftLeft(bits).subtract(BigInteger.ONE).shiftLeft(offset);
  }

  private static BigInteger toNumber(MatchField value) {
    return new BigInteger(
        1, ByteBuffer.allocate(16).putLong(value.high()).putLong(value.value()).array());
  }

  /** Returns the slice as {@code ovs-ofctl} reads it. */
  @Override
  public String toString() {
    return field.ovsName()
        + (bits == field.width() ? "[]" : "[" + offset + ".." + (offset + bits - 1) + "]");
  }
}
