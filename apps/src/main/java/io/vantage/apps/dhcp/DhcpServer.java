package io.vantage.apps.dhcp;

import com.google.auto.service.AutoService;
import io.vantage.apps.facts.VirtualAddress;
import io.vantage.model.MacAddress;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.Optional;

/**
 * Assigns IPv4 addresses to hosts. An address is acknowledged only once its lease is committed, so
 * no two hosts get the same address, and any replica can renew the lease. The server accepts
 * requests only at edge ports, and does nothing until a subnet is set.
 */
@AutoService(App.class)
public final class DhcpServer implements InternalApp {
  /** The server shares the router's MAC address, because it often has a gateway's IP address. */
  static final MacAddress MAC = VirtualAddress.SHARED_MAC;

  /**
   * The number of messages that the server accepts from one switch port in a burst. Messages are
   * rate-limited, because each message may cost a commit or a search of the pool.
   */
  static final int BURST = 1_000;

  @Override
  public String name() {
    return "dhcp";
  }

  @Override
  public String description() {
    return "Gives hosts their addresses.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(DhcpSettings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    new DhcpResponder(context).start();
  }
}
