package io.vantage.northbound;

import io.vantage.annotation.PublicApi;

/** What happens to a packet if its handler throws an exception, is late, or does not run. */
@PublicApi
public enum FailMode {
  /** The packet is dropped. A handler is late after ten seconds. */
  CLOSED,

  /** The packet goes on, as if the handler had no objection. A handler is late after 100 ms. */
  OPEN
}
