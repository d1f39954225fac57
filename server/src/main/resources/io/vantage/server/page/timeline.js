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

/**
 * Returns the alarms that have no counterpart among the others. Alarms have no ID, and their messages can change. So
 * equal alarms are paired first, and the rest are paired by kind, switch and port.
 */
function unpaired(alarms, others) {
  const candidates = [...others];
  const takeCounterpart = (alarm, keys) => {
    const index = candidates.findIndex(other => keys.every(key => other[key] === alarm[key]));
    if (index >= 0) candidates.splice(index, 1);
    return index >= 0;
  };
  return alarms
    .filter(alarm => !takeCounterpart(alarm, Object.keys(alarm)))
    .filter(alarm => !takeCounterpart(alarm, ["kind", "dpid", "port"]));
}

/** Records each alarm when it is raised, and when it ends. */
export function followAlarms(network) {
  let before = [];
  network.addEventListener("alarms", () => {
    for (const alarm of unpaired(network.alarms, before)) {
      const millisAgo = alarm.since ? Math.max(0, Date.now() - Date.parse(alarm.since)) : 0;
      record(`alarm at ${alarm.name ?? network.locationName(alarm)}: ${alarm.message}`, { isFailure: true, millisAgo });
    }
    for (const alarm of unpaired(before, network.alarms)) {
      record(`the alarm "${alarm.kind}" at ${alarm.name ?? network.locationName(alarm)} has ended`);
    }
    before = network.alarms;
  });
}
