package io.vantage.datapath;

import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchRefusedException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the controllers that are connected to a switch, and their roles (OpenFlow 1.3, section
 * 6.3). Confined to the thread of the switch.
 *
 * @param <C> the switch's connection to a controller
 */
public final class ControllerRoles<C> {
  /** The roles, in the order in which the controllers connected. */
  private final Map<C, Role> roles = new LinkedHashMap<>();

  /** The latest generation ID, or -1 if there is none. It stays after its sender disconnects. */
  private long generation = -1;

  public long generation() {
    return generation;
  }

  /** Sets the generation ID, as a restart or the master of another cluster would. */
  public void setGeneration(long id) {
    generation = id;
  }

  /** Returns the role of a controller, or empty if it is not connected. */
  public Optional<Role> of(C controller) {
    return Optional.ofNullable(roles.get(controller));
  }

  /** Adds a controller with the role EQUAL. */
  public void add(C controller) {
    roles.putIfAbsent(controller, Role.EQUAL);
  }

  public void remove(C controller) {
    roles.remove(controller);
  }

  public boolean isSlave(C controller) {
    return roles.get(controller) == Role.SLAVE;
  }

  public List<C> all() {
    return List.copyOf(roles.keySet());
  }

  /** Returns the controllers that are not slaves. Only they receive asynchronous messages. */
  public List<C> listening() {
    return roles.keySet().stream().filter(each -> !isSlave(each)).toList();
  }

  /**
   * Changes the role of a controller. A new master makes the previous master a slave.
   *
   * @return the controller's new role, with the latest generation ID
   * @throws SwitchRefusedException if the generation ID is stale
   */
  public RoleReply change(C controller, RoleReply target) {
    Role role = target.role();
    if (role == Role.MASTER || role == Role.SLAVE) {
      // The difference is signed, so that the counter may wrap around.
      if (generation != -1 && target.generation() - generation < 0) {
        throw new SwitchRefusedException(SwitchErrors.STALE);
      }
      generation = target.generation();
    }
    if (role == Role.MASTER) {
      roles.replaceAll((other, before) -> before == Role.MASTER ? Role.SLAVE : before);
    }
    if (role != Role.NO_CHANGE) {
      roles.put(controller, role);
    }
    return new RoleReply(roles.getOrDefault(controller, Role.EQUAL), generation);
  }
}
