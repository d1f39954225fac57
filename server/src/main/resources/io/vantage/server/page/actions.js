// Runs the changes that the user requests in the web UI, and shows their results.

import { requestEmulator, ApiError, change } from "./api.js";
import { byId } from "./dom.js";
import { record } from "./timeline.js";

/** Shows a message in the live region; failures are announced immediately. */
export function announce(text, isFailure = false, mark = isFailure ? "Failed: " : "") {
  byId(isFailure ? "alert" : "status").textContent = mark + text;
  byId(isFailure ? "status" : "alert").textContent = "";
  record(mark + text, { isFailure });
}

/**
 * Runs a button's action, one at a time, and returns whether it has worked. The button stays enabled, because disabling
 * it would remove the focus.
 */
async function attempt(button, task) {
  if (button.hasAttribute("aria-busy")) {
    return false;
  }
  button.setAttribute("aria-busy", "true");
  try {
    announce(await task());
    return true;
  } catch (failure) {
    announce(failure instanceof ApiError ? failure.message : `the replica does not answer (${failure.message})`, true);
    return false;
  } finally {
    button.removeAttribute("aria-busy");
  }
}

/** Sends one change for a button, and then announces the message. */
export function send(button, message, method, path, body) {
  return attempt(button, async () => {
    await change(method, path, body);
    return message;
  });
}

export function moveLeader(button, partition, replica) {
  return attempt(button, async () => {
    const moved = await change("POST", `partitions/${encodeURIComponent(partition)}/leader`, { replica });
    return moved.outcome === "moved"
      ? `${partition} moved from ${moved.from} to ${moved.to}, and changes waited ${moved.pauseMs.toFixed(1)} ms`
      : `${moved.to} already leads ${partition}`;
  });
}

export function chooseStrategy(button, strategy) {
  return attempt(button, async () => {
    await change("PUT", "seer/strategy", { strategy });
    return `SEER's strategy is now ${strategy}`;
  });
}

export function setApp(button, name, state) {
  return attempt(button, async () => {
    await change("PUT", `apps/${encodeURIComponent(name)}/state`, { state });
    return `${state === "running" ? "starting" : "stopping"} app ${name}`;
  });
}

/** Installs a path between two hosts. The ID is derived from their addresses, so installing it twice has no effect. */
export function installPath(button, { a, b, vlan }, hosts) {
  const id = ["path", ...[a, b].sort().map(mac => mac.replaceAll(":", ""))].join("-");
  return attempt(button, async () => {
    await change("PUT", `intents/${id}`, { type: "host-to-host", a, b, vlan, protect: true });
    return `installing a path between ${hosts}`;
  });
}

export function removeIntent(button, id, name) {
  return attempt(button, async () => {
    await change("DELETE", `intents/${encodeURIComponent(id)}`);
    return `removing the path ${name}`;
  });
}

export function delayReplica(wanUrl, button, replica, extraMs) {
  return attempt(button, async () => {
    await requestEmulator(wanUrl, "PUT", `/endpoints/${encodeURIComponent(replica)}`, { extraMs });
    return extraMs === 0 ? `removed the added delay of ${replica}` : `added ${extraMs} ms to all traffic to ${replica}`;
  });
}

export function healNetwork(wanUrl, button) {
  return attempt(button, async () => {
    await requestEmulator(wanUrl, "DELETE", "/disturbances");
    return "removed all disturbances of the emulated network";
  });
}
