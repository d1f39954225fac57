// The timeline: one list of events, alarms and SEER's moves, the newest first.

import { byId, element } from "./dom.js";

const MAX_ENTRIES = 500;

/** Adds an entry, and returns the node with its text, which the caller may change later. */
export function record(text, { isFailure = false, millisAgo = 0 } = {}) {
  const time = new Date(Date.now() - millisAgo);
  const node = element("span", {}, text);
  const entry = element("li", { class: isFailure && "failure", "data-time": time.getTime() },
    element("time", {}, time.toLocaleTimeString("en-GB")), " ", node);
  const list = byId("history");
  list.insertBefore(entry, [...list.children].find(other => other.dataset.time <= time.getTime()) ?? null);
  list.children[MAX_ENTRIES]?.remove();
  return node;
}

/** Records each alarm when it is raised, and when it ends. */
export function followAlarms(network) {
  let before = new Map();
  network.addEventListener("alarms", () => {
    const keyOf = ({ dpid, port, kind, message }) => [kind, dpid ?? message.slice(0, 20), port].join();
    const now = new Map(network.alarms.map(alarm => [keyOf(alarm), alarm]));
    for (const [key, alarm] of now) {
      const millisAgo = alarm.since ? Math.max(0, Date.now() - Date.parse(alarm.since)) : 0;
      if (!before.has(key)) record(`alarm at ${network.placeOf(alarm)}: ${alarm.message}`, { isFailure: true, millisAgo });
    }
    for (const [key, alarm] of before) {
      if (!now.has(key)) record(`the alarm "${alarm.kind}" at ${network.placeOf(alarm)} has ended`);
    }
    before = now;
  });
}
