package io.vantage.apps.forwarding.plan;

/** What a port does with flooded frames. */
public enum PortRole {
  /** The port has no flood rule. It gets no flooded frames, and its own wait in the controller. */
  NONE,

  /** Hosts may be attached to the port, so flooded frames enter and leave by it. */
  EDGE,

  /** The port's link is on the spanning tree, so flooded frames enter and leave by it. */
  TREE,

  /** The port has a link outside the tree, or a failed link that may return. It drops them. */
  BLOCKED;

  public boolean isOpen() {
    return this == EDGE || this == TREE;
  }
}
