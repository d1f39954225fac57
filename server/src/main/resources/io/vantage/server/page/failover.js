// Fails over to the web UI of another replica when this replica stops responding.

import { token } from "./api.js";
import { NoProofError, provenUrl, withAddress } from "./proof.js";

const MAX_BACKOFF_MILLIS = 5000;
/** If the page of the other replica has not arrived after this time, that replica has stopped too. */
const NAVIGATION_MILLIS = 10000;

/** Returns the URL if a replica of this cluster answers there. Only such a replica may get the login. */
async function probe(given) {
  const url = withAddress(given);
  if (new URL(await provenUrl(url, token())).origin !== new URL(url).origin) throw new NoProofError(url);
  return url;
}

function first(urls) {
  return Promise.any(urls.map(probe)).catch(() => null);
}

function pause(millis) {
  return new Promise(resolve => setTimeout(resolve, millis));
}

function cancelNavigation() {
  window.stop();
}

/**
 * Looks for another replica until its page replaces this one, or until the current replica responds again.
 *
 * @param goTo receives the URL of the replica found
 * @param onNoneFound called after each round in which none answered
 */
export async function findAnother(network, goTo, onNoneFound) {
  const others = network.replicas.filter(replica => replica.url && replica.url !== location.origin && replica.id !== network.self);
  const ready = others.filter(replica => replica.ready).map(replica => replica.url);
  for (let wait = 500; network.lost; wait = Math.min(2 * wait, MAX_BACKOFF_MILLIS)) {
    const found = (await first(ready)) ?? (await first(others.map(replica => replica.url)));
    if (!network.lost) return;
    if (found) {
      network.addEventListener("found", cancelNavigation, { once: true });
      goTo(found);
    } else {
      onNoneFound(others.length);
    }
    await pause(found ? NAVIGATION_MILLIS : wait);
  }
}
