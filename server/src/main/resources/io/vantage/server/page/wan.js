// Shows and changes the delay that the emulated network adds at each replica, if there is such a network.

import { delayReplica, healNetwork } from "./actions.js";
import { replicaButton } from "./cluster.js";
import { byId, element, fill, table } from "./dom.js";

export function showWanEmulator(network, styles, select) {
  const { topology, replicas } = network.wan;
  const andRead = async change => {
    await change;
    await network.readWan();
  };
  byId("wan-part").hidden = false;
  fill(byId("wan"), [topology, replicas], () => [
    table("Delays of the emulated network", ["replica", "site", "added", "delay in ms"], replicas.map(({ id, site, extraMs }) => [
      replicaButton(id, styles, select), site, `${extraMs} ms`,
      form(id, extraMs, (button, millis) => andRead(delayReplica(network.wanUrl, button, id, millis)))])),
    element("button", { type: "button", "data-key": "wan heal", onclick: event => andRead(healNetwork(network.wanUrl, event.currentTarget)) },
      "Remove all disturbances"),
  ]);
}

function form(id, extraMs, set) {
  const input = element("input", { type: "number", min: 0, max: 10000, step: "any", required: true, value: extraMs, "data-key": `wan ${id}`,
    "aria-label": `Milliseconds to add at ${id}` });
  const button = element("button", { type: "submit", "data-key": `wan set ${id}`, "aria-label": `Set the delay added at ${id}` }, "Set");
  return element("form", { class: "row", "aria-label": `Delay at ${id}`, onsubmit: event => {
    event.preventDefault();
    set(button, Number(input.value));
  } }, input, button);
}
