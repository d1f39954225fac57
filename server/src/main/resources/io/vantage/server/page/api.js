// Sends API requests to the replica that served the web UI.

import { NoProofError, provenUrl, withAddress } from "./proof.js";

const API = "/api/v1/";

/** The field names with which the API refers to the whole input. They mean nothing to the user. */
const WHOLE_INPUT = ["body", "query", "rule"];

export function describeFieldError({ field, rule }) {
  return WHOLE_INPUT.includes(field) ? rule : `${field}: ${rule}`;
}

/** An error response, with the message of its problem document. */
export class ApiError extends Error {
  constructor(status, problem) {
    const rules = (problem.errors ?? []).map(describeFieldError);
    super(rules.join("; ") || (problem.detail ?? `HTTP status ${status}`));
    this.status = status;
    /** The invalid fields of the request, each as {field, rule}. */
    this.fields = problem.errors ?? [];
  }
}

/** The token is not stored in a cookie, because browsers also send cookies to other ports and on behalf of other sites. */
const TOKEN = "vantage-token";

export const token = () => localStorage.getItem(TOKEN) ?? "";
export const setToken = value => localStorage.setItem(TOKEN, value);

/** The URL that this page's replica states in its proofs. Behind a tunnel, it is not that of the page. */
let ownUrl = withAddress(location.origin);
/** Whether a connection has broken, so that another program may have taken the replica's address. */
let needsProof = false;

/** Learns how this page's replica can be recognized later. With HTTPS, its certificate does that. */
export async function rememberReplica() {
  if (location.protocol === "http:") ownUrl = await provenUrl(location.origin, token()).catch(() => ownUrl);
}

function distrust(failure) {
  needsProof = location.protocol === "http:" && isSecureContext;
  if (failure) throw failure;
}

async function requireOwnReplica() {
  try {
    if ((await provenUrl(location.origin, token())) !== ownUrl) throw new NoProofError(location.origin);
    needsProof = false;
  } catch (failure) {
    if (failure.isRefused) dispatchEvent(new Event("unauthorized"));
    throw failure;
  }
}

/**
 * Returns the response. Dispatches the event "unauthorized" on the window if the token is not valid, and "stale" with
 * the age in seconds if the replica has lost its leader.
 */
export async function request(path, options, deadlineMillis) {
  if (needsProof && !options.headers?.Authorization) await requireOwnReplica();
  const sent = token();
  const headers = { Authorization: `Bearer ${sent}`, ...options.headers };
  const signal = options.signal ?? AbortSignal.timeout(deadlineMillis);
  const response = await fetch(API + path, { ...options, headers, signal, cache: "no-store" }).catch(distrust);
  if (response.status === 401 && sent === token()) dispatchEvent(new Event("unauthorized"));
  if (!response.ok) {
    throw new ApiError(response.status, await response.json().catch(() => ({})));
  }
  const age = response.headers.get("Vantage-Age");
  if (age) dispatchEvent(new CustomEvent("stale", { detail: age }));
  return response;
}

export async function read(path, deadlineMillis = 4000) {
  return (await request(path, {}, deadlineMillis)).json();
}

/** Returns the unparsed text, so that callers can first check whether it has changed. */
export async function readText(path, deadlineMillis = 8000) {
  return (await request(path, {}, deadlineMillis)).text();
}

/**
 * Reports the type of each server-sent event until the stream ends. EventSource is not used, because it cannot send a
 * token.
 */
export async function follow(path, signal, onEvent) {
  const reader = (await request(path, { signal })).body.pipeThrough(new TextDecoderStream()).getReader();
  onEvent("open");
  for (let rest = "", part; !(part = await reader.read().catch(distrust)).done;) {
    const lines = (rest + part.value).split("\n");
    rest = lines.pop();
    lines.filter(line => line.startsWith("event: ")).forEach(line => onEvent(line.slice("event: ".length)));
  }
  distrust();
}

export async function change(method, path, body) {
  const options = body === undefined
    ? { method }
    : { method, headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  return (await request(path, options, 30000)).json();
}

/** Sends a request to the WAN emulator, which is another server. It gets no token, because it needs none. */
export async function requestEmulator(url, method, path, body) {
  const content = body && { headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`${url}${API}wan${path}`, { method, ...content, signal: AbortSignal.timeout(4000), cache: "no-store" });
  if (!response.ok) throw new ApiError(response.status, await response.json().catch(() => ({})));
  return response.json();
}
