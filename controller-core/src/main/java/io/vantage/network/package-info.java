/**
 * The replicated state of the network, as apps and the server use it. A {@link
 * io.vantage.network.NetworkCommand} changes it, every replica reads it from a {@link
 * io.vantage.network.NetworkView}, and a {@link io.vantage.network.NetworkEvent} reports each
 * change. The subpackage {@code store} implements all this.
 */
package io.vantage.network;
