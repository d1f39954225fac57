// Logs the user in with a link from the command line, with a token passed on after a failover, or with a form.

import { ApiError, change, read, rememberReplica, request, setToken, token } from "./api.js";
import { byId } from "./dom.js";

function ask(problem = "") {
  byId("login-problem").textContent = problem;
  if (!byId("login").open) byId("login").showModal();
}

async function open(link) {
  const response = await request("session", { method: "POST", headers: { Authorization: `Bearer ${link}` } }, 30000);
  setToken((await response.json()).token);
}

async function adopt(other) {
  await request("session", { headers: { Authorization: `Bearer ${other}` } }, 4000);
  setToken(other);
}

/** Returns whether a request failed only because the replica cannot check a token yet, or is slow. */
function isBusy(failure) {
  return failure.status === 503 || failure.name === "TimeoutError";
}

async function submit(event) {
  event.preventDefault();
  const typed = byId("login-token").value.trim();
  try {
    await adopt(typed);
    location.reload();
  } catch (failure) {
    ask(failure instanceof ApiError ? failure.message : "this is no token, or the replica does not answer");
  }
}

async function logOut() {
  await change("DELETE", "session").catch(() => null);
  setToken("");
  location.reload();
}

/** Shows who is logged in, and returns false if the token is not valid. If the replica cannot tell yet, asks again later. */
async function showSession() {
  try {
    const { name, role } = await read("session");
    byId("log-out").title = `${name}, ${role}`;
    document.body.dataset.role = role;
  } catch (failure) {
    if (failure.status === 401 || failure.isRefused) return false;
    setTimeout(showSession, 2000);
  }
  return true;
}

/** Removes a login link or a token from the URL and uses it. Returns whether the user is logged in. */
export async function logIn(address) {
  const [link, given] = [address.get("login"), address.get("token")];
  ["login", "token"].forEach(key => address.delete(key));
  history.replaceState(null, "", `#${address}`);
  // Opening a link in the same tab changes only the address.
  addEventListener("hashchange", () => /[#&](login|token)=/.test(location.hash) && location.reload());
  byId("login-form").addEventListener("submit", submit);
  byId("login").addEventListener("cancel", event => event.preventDefault());
  byId("log-out").addEventListener("click", logOut);
  if (given) await adopt(given).catch(failure => isBusy(failure) && setToken(given));
  const failure = link && (await open(link).catch(caught => caught));
  if (!token() || !(await showSession())) {
    ask(failure ? (failure.status === 401 ? "this link has been used, or has expired" : failure.message) : "");
    return false;
  }
  rememberReplica();
  addEventListener("unauthorized", () => byId("login").open || ask("the login has ended"));
  return true;
}
