// Shows the cluster's intents with their state, and buttons to remove them.

import { removeIntent } from "./actions.js";
import { element, fill, table } from "./dom.js";

const MAX_ROWS = 50;
const STYLES = { INSTALLED: "good", FAILED: "bad" };

/** Returns a readable name of an intent. */
function title({ id, type, a, b }, network) {
  return type === "host-to-host" ? [a, b].map(mac => network.hostNamed(mac)).join(" – ") : id;
}

/** @param show marks links, as in API responses, and their first switch on the map */
export function showIntents(container, network, show) {
  const rows = network.intents.slice(0, MAX_ROWS).map(intent =>
    ({ id: intent.id, name: title(intent, network), state: intent.state, reason: intent.reason, paths: intent.paths }));
  fill(container, rows, () => rows.length === 0 ? [] : table("Installed paths", ["path", "state", "change"], rows.map(row => [
    element("button", { type: "button", class: "tag", "data-key": `intent ${row.id}`, disabled: row.paths.length === 0,
      onclick: () => show(row.paths.flatMap(path => path.links), row.paths[0].from.dpid) }, row.name),
    element("span", { class: `state ${STYLES[row.state] ?? ""}` }, row.state.toLowerCase() + (row.reason ? `: ${row.reason}` : "")),
    element("button", { type: "button", class: "change", "data-key": `remove ${row.id}`, "aria-label": `Remove the path ${row.name}`,
      onclick: async event => {
        await removeIntent(event.currentTarget, row.id, row.name);
        await network.readIntents();
      } }, "Remove"),
  ])));
}
