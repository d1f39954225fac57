// A combobox that finds switches, hosts, links and replicas by name.

import { byId, element } from "./dom.js";

const MAX_ROWS = 60;

export class Search {
  #input = byId("search");
  #list = byId("found");
  #network;
  #select;
  #matches = [];
  #active = -1;

  constructor(network, select) {
    this.#network = network;
    this.#select = select;
    this.#input.addEventListener("input", () => this.#find());
    this.#input.addEventListener("focus", () => this.#find());
    this.#input.addEventListener("blur", () => this.#close());
    this.#input.addEventListener("keydown", event => this.#key(event));
    network.addEventListener("structure", () => {
      if (!this.#list.hidden && this.#matches.length === 0) this.#find();
    });
    // Keep the focus in the input: otherwise the list closes before the click arrives.
    this.#list.addEventListener("pointerdown", event => event.preventDefault());
  }

  #all() {
    const network = this.#network;
    return [
      ...network.replicas.map(({ id }) => ({ kind: "replica", id, text: id })),
      ...[...network.switches.values()].map(({ id, title }) => ({ kind: "switch", id, text: `${title} · ${id}` })),
      ...network.hosts.map(host => ({ kind: "host", id: host.mac,
        text: `${[host.name, ...host.addresses, host.mac].filter(Boolean).join(" · ")} at ${network.nameOf(host.location.dpid)}` })),
      ...network.links.map(link => ({ kind: "link", id: link.key, text: network.linkName(link) })),
    ];
  }

  #find() {
    const words = this.#input.value.toLowerCase().split(/\s+/).filter(word => word !== "");
    const found = this.#all().filter(thing => words.every(word => `${thing.kind} ${thing.text}`.toLowerCase().includes(word)));
    this.#matches = found.slice(0, MAX_ROWS);
    this.#active = -1;
    const options = this.#matches.map((thing, i) => element("li",
      { role: "option", id: `option-${i}`, "aria-selected": "false", onclick: () => this.#choose(i) },
      element("span", { class: "kind" }, thing.kind), ` ${thing.text}`));
    const rest = found.length - this.#matches.length;
    if (rest > 0 || found.length === 0) {
      const text = rest > 0 ? `${rest} more. Refine the search` : "no matches";
      options.push(element("li", { role: "option", "aria-disabled": "true", "aria-selected": "false", class: "note" }, text));
    }
    this.#list.replaceChildren(...options);
    this.#list.hidden = false;
    this.#input.setAttribute("aria-expanded", "true");
    this.#input.removeAttribute("aria-activedescendant");
  }

  #close() {
    this.#list.hidden = true;
    this.#input.setAttribute("aria-expanded", "false");
    this.#input.removeAttribute("aria-activedescendant");
  }

  #key(event) {
    const isOpen = !this.#list.hidden;
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      if (!isOpen) this.#find();
      this.#activate(this.#active + (event.key === "ArrowDown" ? 1 : -1));
    } else if (event.key === "Enter" && isOpen) {
      this.#choose(Math.max(0, this.#active));
    } else if (event.key === "Escape") {
      this.#close();
    } else {
      return;
    }
    event.preventDefault();
  }

  #activate(wanted) {
    const size = this.#matches.length;
    if (size === 0) return;
    this.#list.children[this.#active]?.setAttribute("aria-selected", "false");
    this.#active = (wanted + size) % size;
    const option = this.#list.children[this.#active];
    option.setAttribute("aria-selected", "true");
    option.scrollIntoView({ block: "nearest" });
    this.#input.setAttribute("aria-activedescendant", option.id);
  }

  #choose(number) {
    const thing = this.#matches[number];
    if (thing) {
      this.#input.value = "";
      this.#close();
      this.#select({ kind: thing.kind, id: thing.id });
    }
  }
}
