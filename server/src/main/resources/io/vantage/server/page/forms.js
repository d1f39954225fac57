// The forms for changes. An error appears beside the field that has caused it.

import { announce } from "./actions.js";
import { ApiError, change, describeFieldError, read } from "./api.js";
import { byId, element } from "./dom.js";

const LOG_MILLIS = 1000;
const MAX_LOG_LINES = 2000;

function control({ name, value = "", choices, lines }) {
  const common = { name, id: `field-${name}`, "aria-describedby": `error-${name}` };
  if (choices) return element("select", common, choices.map(([id, text]) => element("option", { value: id, selected: id === value }, text)));
  if (typeof value === "boolean") return element("input", { ...common, type: "checkbox", checked: value });
  const plain = { ...common, spellcheck: "false", autocomplete: "off", autocapitalize: "off" };
  return lines ? element("textarea", { ...plain, rows: lines }, value) : element("input", { ...plain, value: String(value) });
}

/** Returns whether the path of a field error, such as subnets[1], refers to a field or to a part of it. */
function isWithin(path, apiPath) {
  return path === apiPath || path.startsWith(`${apiPath}[`) || path.startsWith(`${apiPath}.`);
}

/** Shows each field error beside its field. Other errors appear beside the main field, or else at the end of the form. */
function showErrors(fields, failure) {
  const message = failure instanceof ApiError ? failure.message : `the replica does not answer (${failure.message})`;
  const errors = (failure.fields?.length ? failure.fields : [{ field: "body", rule: message }]).map(error => {
    const field = fields.find(({ name, apiPath = name }) => isWithin(error.field, apiPath));
    return field ? { field, text: error.rule } : { field: fields.find(each => each.isMain), text: describeFieldError(error) };
  });
  byId("form-error").textContent = errors.filter(error => !error.field).map(error => error.text).join(". ");
  for (const field of fields) {
    const own = errors.filter(error => error.field === field).map(error => error.text);
    byId(`error-${field.name}`).textContent = own.join(". ");
    byId(`field-${field.name}`).ariaInvalid = own.length > 0 ? "true" : null;
  }
  byId("form").querySelector("[aria-invalid]")?.focus();
}

/**
 * Opens a form, which stays open until its change has succeeded.
 *
 * @param fields each as {name, label, value, hint}. `choices` makes a menu, and `lines` a text area. `apiPath` is the
 *     field's path in errors of the API, by default its name. The field with `isMain` also shows errors that name no field.
 * @param submit gets the values by name, and returns the message to announce
 */
function openForm(title, fields, submit) {
  const dialog = byId("form");
  const button = element("button", { type: "submit" }, "Save");
  const onsubmit = async event => {
    event.preventDefault();
    if (button.ariaBusy) return;
    button.ariaBusy = "true";
    const valueOf = input => (input.type === "checkbox" ? input.checked : input.value.trim());
    try {
      announce(await submit(Object.fromEntries(fields.map(({ name }) => [name, valueOf(byId(`field-${name}`))]))));
      dialog.close();
    } catch (failure) {
      showErrors(fields, failure);
    }
    button.ariaBusy = null;
  };
  dialog.replaceChildren(element("h2", { id: "form-title" }, title), element("form", { onsubmit },
    fields.flatMap(field => [
      element("label", {}, `${field.label ?? field.name} `, control(field)),
      element("p", { class: "note" }, field.hint ?? ""),
      element("p", { id: `error-${field.name}`, class: "bad", role: "alert" }),
    ]),
    element("p", { id: "form-error", class: "bad", role: "alert" }),
    element("div", { class: "row" }, button, element("button", { type: "button", onclick: () => dialog.close() }, "Cancel"))));
  dialog.showModal();
}

/** Adds rules, or changes one. If the change gives the rule another table, priority or match, the old rule is removed. */
export function editRule(network, dpid, old) {
  const switches = [...network.switches.values()].filter(({ id }) => !old || id === dpid).map(({ id, name }) => [id, name]);
  openForm(old ? "Change a rule" : "Add rules", [
    { name: "switch", label: "Switch", apiPath: "dpid", value: dpid, choices: switches },
    { name: "text", label: "Rule", lines: 4, isMain: true, value: old?.text,
      hint: "In the syntax of ovs-ofctl, such as table=5,priority=200,ip,nw_dst=10.0.0.2,actions=output:2. A rule that forwards belongs in table 5." },
  ], async ({ switch: id, text }) => {
    const add = (rule, query) => change("POST", `switches/${id}/flows/text?wait=ADDED${query}`, { text: rule, owner: old?.owner || "web" });
    const { warnings } = await add(text, old ? `&replace=${encodeURIComponent(old.text)}` : "").catch(async failure => {
      // A rule that the switch has refused may have displaced the old one, which worked.
      if (failure.status === 409 && old?.state === "ADDED") await add(old.text, "");
      throw failure;
    });
    return [`${network.nameOf(id)} has confirmed the rule`, ...warnings].join(". Warning: ");
  });
}

export function addIntent(network) {
  openForm("Add an intent between two hosts", [
    { name: "name", label: "Name", apiPath: "intent" },
    { name: "a", label: "One host", hint: "Its name, such as h1, or its IP or MAC address." },
    { name: "b", label: "Other host" },
    { name: "protect", label: "Keep a backup path ready", value: false },
    { name: "metric", label: "Best path by", choices: ["hops", "latency", "free-capacity", "weight"].map(each => [each, each]) },
  ], async ({ name, a, b, ...options }) => {
    if ((await read("intents")).intents.some(({ id }) => id === name)) {
      throw new ApiError(409, { errors: [{ field: "intent", rule: `intent ${name} exists already. Choose another name` }] });
    }
    const body = { type: "host-to-host", a: network.findHost(a)?.mac ?? a, b: network.findHost(b)?.mac ?? b, ...options };
    const { id } = await (name ? change("PUT", `intents/${encodeURIComponent(name)}`, body) : change("POST", "intents", body));
    return `installing the intent ${id}`;
  });
}

export function addRoute() {
  openForm("Add a route", [
    { name: "prefix", label: "Destination", apiPath: "add[0].prefix", hint: "Such as 10.8.0.0/16." },
    { name: "via", label: "Next hop", apiPath: "add[0].via", hint: "An address in one of the subnets of the app router." },
  ], async route => {
    await change("POST", "routes", { add: [route] });
    return `added the route to ${route.prefix}`;
  });
}

/** Opens a form with one field for each setting of an app. A list of texts gets one line for each item. */
export async function configureApp(name) {
  const path = `apps/${encodeURIComponent(name)}/settings`;
  const settings = await read(path).catch(failure => announce(failure.message, true));
  if (!settings) return;
  if (Object.keys(settings).length === 0) return announce(`app ${name} has no settings`);
  const isLines = value => Array.isArray(value) && value.every(item => typeof item === "string");
  const fields = Object.entries(settings).map(([key, value]) => (isLines(value)
    ? { name: key, value: value.join("\n"), lines: 5, hint: "One item on each line." }
    : { name: key, value: typeof value === "object" ? JSON.stringify(value) : value }));
  const parse = (typed, before) => {
    if (isLines(before)) return typed.split("\n").map(line => line.trim()).filter(Boolean);
    try {
      return typeof before === "string" ? typed : JSON.parse(typed);
    } catch {
      return typed; // The replica says what is wrong with it.
    }
  };
  openForm(`Settings of ${name}`, fields, async values => {
    const body = Object.fromEntries(Object.entries(values).map(([key, typed]) => [key, parse(typed, settings[key])]));
    const { warnings = [] } = await change("POST", path, body);
    return [`changed the settings of ${name}`, ...warnings].join(". Warning: ");
  });
}

/** Shows the log of an app on all replicas, and follows it until the dialog is closed. */
export async function showLog(name) {
  const dialog = byId("form");
  const text = element("pre", { tabindex: 0, role: "log", "aria-labelledby": "form-title" });
  dialog.replaceChildren(element("h2", { id: "form-title" }, `Log of ${name}`), text,
    element("div", { class: "row" }, element("button", { type: "button", onclick: () => dialog.close() }, "Close")));
  dialog.showModal();
  let lines = [];
  for (let query = ""; dialog.open && text.isConnected; await new Promise(resolve => setTimeout(resolve, LOG_MILLIS))) {
    try {
      const { replicas, next } = await read(`apps/${encodeURIComponent(name)}/log${query}`);
      const added = Object.entries(replicas).flatMap(([replica, messages]) => messages.map(each => ({ ...each, replica })))
        .sort((a, b) => a.number - b.number).map(each => `${each.when} ${each.replica} ${each.message}`);
      if (query && added.length === 0) continue;
      lines = [...lines, ...added].slice(-MAX_LOG_LINES);
      text.textContent = lines.join("\n") || "The app has logged nothing in the cluster.";
      text.scrollTop = text.scrollHeight;
      query = `?after=${next}`;
    } catch (failure) {
      text.textContent = `The log cannot be read: ${failure.message}`;
      [lines, query] = [[], ""];
    }
  }
}
