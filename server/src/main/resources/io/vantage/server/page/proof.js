// Checks that a server belongs to the cluster. Any program can listen at the address of a replica that has stopped.

const DEADLINE_MILLIS = 1500;

const bytesOf = text => new TextEncoder().encode(text);
const hex = buffer => [...new Uint8Array(buffer)].map(byte => byte.toString(16).padStart(2, "0")).join("");
const sha256 = async text => hex(await crypto.subtle.digest("SHA-256", bytesOf(text)));

/** The server has not proved that it knows the token. */
export class NoProofError extends Error {
  constructor(server, status) {
    super(`${server} does not know this login`);
    /** Whether the server says that the token is not valid. */
    this.isRefused = status === 401;
  }
}

/**
 * Asks a server to prove that it knows a token, without revealing the token. Returns the URL of the replica that has
 * made the proof. The caller must check that URL, because the server may have passed the challenge on to a replica.
 */
export async function provenUrl(server, token) {
  const [hash, challenge] = [await sha256(token), crypto.randomUUID()];
  const response = await fetch(`${server}/api/v1/proof?id=${await sha256(hash)}&challenge=${challenge}`,
    { cache: "no-store", signal: AbortSignal.timeout(DEADLINE_MILLIS) });
  const { url, proof } = await response.json();
  const key = await crypto.subtle.importKey("raw", bytesOf(hash), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  if (proof !== hex(await crypto.subtle.sign("HMAC", key, bytesOf(`${challenge} ${url}`)))) throw new NoProofError(server, response.status);
  return url;
}

/** Returns a URL with the address that a replica would state in its proof. */
export function withAddress(url) {
  return url.replace(/^http:\/\/localhost:/, "http://127.0.0.1:");
}
