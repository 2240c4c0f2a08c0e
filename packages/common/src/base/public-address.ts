/** This module works in browsers. */

const privateV4 =
  /^(10|127|0|192\.168|169\.254|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;
const privateV6 = /^(f[cd][\da-f]{2}:|fe[89ab][\da-f]:|::1?$)/i;

/** Whether this is an IP address outside of the private, shared, loopback and link-local ranges. */
export function isPublicAddress(host: string): boolean {
  if (host.includes(':')) return !privateV6.test(host);
  return /^\d+(\.\d+){3}$/.test(host) && !privateV4.test(host);
}
