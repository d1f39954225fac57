package io.vantage.model;

/** What link discovery has found between a port and the other ends of its links. */
public enum LinkMedium {
  /** Too few probes have arrived since this replica became the master, or it is not the master. */
  UNKNOWN,
  /** A cable, or something that passes all frames. */
  CABLE,
  /** An ordinary Ethernet switch without OpenFlow, which may have hosts of its own. */
  UNMANAGED_SWITCH
}
