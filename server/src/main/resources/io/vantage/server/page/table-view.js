// Shows one table in place of the map. Only one page of rows is in the document, so that it stays fast with 100,000 items.

import { byId, count, element, fill, internalRulesButton, table } from "./dom.js";
import { defineTables } from "./table-definitions.js";

const PAGE_ROWS = 100;
const PERIOD_MILLIS = 1000;
/** After a slow load, the next one waits this many times as long. */
const PAUSE_FACTOR = 10;
const KEYS = ["table", "switch", "search", "sort", "internal"];
const ORDER = new Intl.Collator("en", { numeric: true });

const capital = text => text[0].toUpperCase() + text.slice(1);
const compare = (a, b) => (typeof a === "number" || typeof b === "number" ? (Number(a) || 0) - (Number(b) || 0) : ORDER.compare(a ?? "", b ?? ""));

export class TableView {
  #network;
  #tables;
  #address;
  #saveInUrl;
  #rows = null;
  #problem = "";
  #page = 0;
  #loads = 0;
  #timer = null;

  /**
   * @param address the parameters in the URL, of which this class uses those in KEYS
   * @param saveInUrl changes some of those parameters
   */
  constructor(network, address, saveInUrl) {
    this.#network = network;
    this.#tables = defineTables(network);
    this.#address = address;
    this.#saveInUrl = saveInUrl;
    byId("listing-search").addEventListener("input", event => this.#choose({ search: event.target.value }));
    byId("listing-rows").addEventListener("click", event => event.target.closest(".change") && this.#loadIn(300));
    byId("form").addEventListener("close", () => this.#loadIn(0));
  }

  get #table() {
    return Object.hasOwn(this.#tables, this.#address.get("table")) ? this.#tables[this.#address.get("table")] : undefined;
  }

  /** Follows a link within the web UI, whose parameters replace those of the current table. */
  go(parameters) {
    this.#saveInUrl(Object.fromEntries(KEYS.map(key => [key, parameters.get(key)])));
    const name = this.#table ? this.#address.get("table") : "";
    byId("views").replaceChildren(...["", ...Object.keys(this.#tables)].map(each =>
      element("a", { href: `#table=${each}`, "aria-current": each === name && "page" }, capital(each || "map"))));
    document.title = name ? `${capital(name)} · Vantage` : "Vantage";
    byId("listing").hidden = !name;
    [this.#rows, this.#page] = [null, 0];
    if (!name) return;
    byId("listing-title").textContent = capital(name);
    byId("listing-search").value = this.#address.get("search") ?? "";
    const [text, add] = this.#table.add ?? [];
    byId("listing-add").replaceChildren(add ? element("button", { type: "submit", class: "change", onclick: () => add(this.#address.get("switch")) }, text) : "");
    this.#render();
    this.#load();
  }

  #choose(parameters, page = 0) {
    this.#saveInUrl(parameters);
    this.#page = page;
    this.#render();
  }

  #loadIn(millis) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#load(), millis);
  }

  async #load() {
    const [shown, number, start] = [this.#table, ++this.#loads, performance.now()];
    if (!shown) return;
    const result = document.hidden ? null : await Promise.resolve(shown.load(this.#rows?.map(row => row.item) ?? [])).catch(failure => failure);
    if (number !== this.#loads || shown !== this.#table) return;
    this.#problem = result instanceof Error ? `This table could not be read: ${result.message}` : "";
    if (Array.isArray(result)) {
      this.#rows = result.map(item => {
        const values = shown.columns.map(([, value]) => value(item));
        return { item, values, text: ` ${values.filter(value => typeof value !== "number" || Number.isInteger(value)).join(" ")} `.toLowerCase() };
      });
    }
    this.#render();
    this.#loadIn(Math.max(PERIOD_MILLIS, PAUSE_FACTOR * (performance.now() - start)));
  }

  /** Returns the rows that have all words of the search, in the chosen order. */
  #selected() {
    const words = (this.#address.get("search") ?? "").toLowerCase().split(/\s+/).filter(word => word !== "" && word !== "-");
    const dpid = this.#address.get("switch");
    const has = (row, word) => (word.startsWith("-") ? !row.text.includes(word.slice(1)) : row.text.includes(word));
    const rows = (this.#rows ?? []).filter(row => (!dpid || row.item.dpid === dpid) && words.every(word => has(row, word)));
    const sort = this.#address.get("sort") ?? "";
    const column = this.#table.columns.findIndex(([head]) => head === sort.replace(/^-/, ""));
    const sign = sort.startsWith("-") ? -1 : 1;
    return column < 0 ? rows : rows.sort((a, b) => sign * compare(a.values[column], b.values[column]));
  }

  #render() {
    const matches = this.#selected();
    const showsInternal = this.#address.has("internal");
    const internal = matches.filter(row => row.item.auxiliary).length;
    const rows = matches.filter(row => showsInternal || !row.item.auxiliary);
    this.#page = Math.max(0, Math.min(this.#page, Math.ceil(rows.length / PAGE_ROWS) - 1));
    const first = this.#page * PAGE_ROWS;
    const page = rows.slice(first, first + PAGE_ROWS);
    // Rebuilding the rows under a pressed mouse button would lose the click.
    if (!byId("listing-rows").matches(":active") || page.length === 0) {
      fill(byId("listing-rows"), [KEYS.map(key => this.#address.get(key)), page.map(row => row.values)], () => this.#build(page));
    }
    const range = rows.length > PAGE_ROWS ? `${first + 1} to ${first + page.length} of ` : "";
    const status = this.#rows === null ? "Loading …" : range + count(rows.length, "row");
    const dpid = this.#address.get("switch");
    const turn = (text, step, isPossible) => element("button",
      { type: "button", "data-key": text, disabled: !isPossible, onclick: () => this.#choose({}, this.#page + step) }, text);
    fill(byId("listing-pages"), [status, this.#problem, dpid, this.#network.switches.get(dpid)?.name, internal, showsInternal], () => [
      element("span", { role: "status", class: this.#problem ? "bad" : "note" }, this.#problem || status),
      range ? [turn("Previous", -1, first > 0), turn("Next", 1, first + PAGE_ROWS < rows.length)] : [],
      internalRulesButton(internal, showsInternal, () => this.#choose({ internal: showsInternal ? "" : "shown" })),
      dpid ? element("button", { type: "button", onclick: () => this.#choose({ switch: "" }) }, `Only ${this.#network.nameOf(dpid)}. Show all switches`) : [],
    ]);
  }

  #build(page) {
    const { columns, buttons } = this.#table;
    const sort = this.#address.get("sort");
    const heads = columns.map(([head]) => element("button",
      { type: "button", "data-key": `sort ${head}`, onclick: () => setTimeout(() => this.#choose({ sort: sort === head ? `-${head}` : head })) },
      head + (sort === head ? " ▲" : sort === `-${head}` ? " ▼" : "")));
    const cell = (value, item, [, , format = String]) => (value == null || value === "" ? "" : format(value, item));
    const built = table(capital(this.#address.get("table")), [...heads, ...(buttons ? [element("span", { class: "unseen" }, "changes")] : [])],
      page.map(({ item, values }) => [...values.map((value, i) => cell(value, item, columns[i])), ...(buttons ? [element("div", { class: "row" }, buttons(item))] : [])]));
    built.querySelectorAll("tbody tr").forEach(row => columns.forEach(([head], i) => { row.cells[i].dataset.head = head; }));
    return built;
  }
}
