package io.vantage.openflow.gateway;

import io.vantage.openflow.protocol.MalformedMessageException;
import io.vantage.openflow.protocol.UnsupportedFeatureException;
import java.util.function.Supplier;

/** Makes the gateway answer a message with an OpenFlow error. */
final class RefusedMessageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The name of the error's code, such as {@code OFPFMFC_OVERLAP}. */
  final String code;

  /** Creates the exception. The reason is for the controller's log. */
  RefusedMessageException(String code, String reason) {
    super(reason);
    this.code = code;
  }

  /** Runs a decoder, and turns its failure into an error with this code. */
  static <T> T decode(String code, Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (UnsupportedFeatureException e) {
      throw new RefusedMessageException(code, "Vantage does not support " + e.getMessage());
    } catch (IndexOutOfBoundsException | MalformedMessageException e) {
      throw new RefusedMessageException("OFPBRC_BAD_LEN", "it is malformed");
    } catch (IllegalArgumentException e) {
      throw new RefusedMessageException(code, e.getMessage());
    }
  }
}
