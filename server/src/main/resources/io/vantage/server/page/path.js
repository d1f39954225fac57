// Shows and installs the shortest path between two endpoints.

import { installPath } from "./actions.js";
import { ApiError, read } from "./api.js";
import { byId, count, element, fill } from "./dom.js";
import { showIntents } from "./intents.js";
import { NO_ROUTE } from "./map.js";
import { linkKey } from "./network.js";

/** The path form and its result. It highlights the path on the map. */
export class PathFinder {
  /** The path on the map. */
  route = NO_ROUTE;
  #network;
  #changed;
  #requestCount = 0;

  /** @param changed is called when the route has changed */
  constructor(network, changed) {
    this.#network = network;
    this.#changed = changed;
    byId("path-form").addEventListener("submit", event => {
      event.preventDefault();
      this.find();
    });
    byId("path-clear").addEventListener("click", () => this.clear());
    network.addEventListener("structure", () => {
      this.#updateSuggestions();
      if (this.isChosen()) this.find();
    });
    network.addEventListener("intents", () => showIntents(byId("intents"), network, (links, start) => this.#mark(links, start)));
  }

  /** Updates the suggestions: names of switches and hosts. */
  #updateSuggestions() {
    const switches = [...this.#network.switches.values()].map(sw => ({ value: sw.name, label: sw.site }));
    const hosts = this.#network.hosts.map(host => ({ value: this.#network.hostName(host) }));
    byId("ends").replaceChildren(...[...switches, ...hosts].map(attributes => element("option", attributes)));
  }

  isChosen() {
    return byId("path-from").value !== "" && byId("path-to").value !== "";
  }

  /** Sets one endpoint, "from" or "to", and finds the path if both are set. */
  set(end, value) {
    byId(`path-${end}`).value = value;
    if (this.isChosen()) this.find();
  }

  clear() {
    byId("path-from").value = "";
    byId("path-to").value = "";
    fill(byId("path-result"), null, () => []);
    this.#requestCount++;
    this.#show(NO_ROUTE);
  }

  async find() {
    const [from, to] = ["path-from", "path-to"].map(id => byId(id).value.trim());
    const asked = ++this.#requestCount;
    try {
      const path = await read(`paths?from=${encodeURIComponent(from)}&to=${encodeURIComponent(to)}`);
      if (asked === this.#requestCount) this.#found(path);
    } catch (failure) {
      if (asked === this.#requestCount) {
        this.#show(NO_ROUTE);
        const message = failure instanceof ApiError ? failure.message : "the replica does not answer";
        fill(byId("path-result"), message, () => element("p", { class: "failure" }, message));
      }
    }
  }

  /** Marks links, as in API responses, and their switches on the map. */
  #mark(links, start, hosts = []) {
    const switches = [...new Set([start, ...links.flatMap(({ from, to }) => [from.dpid, to.dpid])])];
    this.#show({ links: new Set(links.map(linkKey)), switches, hosts });
  }

  #show(route) {
    this.route = route;
    this.#changed();
  }

  #found({ from, to, hops, links }) {
    this.#mark(links, from.dpid, [from.host, to.host].filter(Boolean));
    const names = [from.dpid, ...links.map(link => link.to.dpid)].map(id => this.#network.nameOf(id));
    fill(byId("path-result"), { from, to, names }, () => [
      element("p", {}, `${count(hops, "link")}:`),
      element("ol", { class: "hops" }, names.map(name => element("li", {}, name))),
      from.host && to.host && from.host !== to.host ? this.#installer(from.host, to.host)
        : element("p", { class: "note" }, "A path between two hosts can be installed.")]);
  }

  #installer(a, b) {
    const vlan = this.#network.hosts.find(host => host.mac === a)?.vlan ?? 0;
    return element("button", { type: "button", id: "path-install", "data-key": "install", onclick: async event => {
      await installPath(event.currentTarget, { a, b, vlan }, [a, b].map(mac => this.#network.hostNamed(mac)).join(" and "));
      await this.#network.readIntents();
    } }, "Install this path");
  }
}
