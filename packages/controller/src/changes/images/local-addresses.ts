import { lookup } from 'node:dns';
import { BlockList, isIP, isIPv6, type LookupFunction } from 'node:net';
import { OutgoingError } from '../../base/outgoing/outgoing-error.js';

const local = new BlockList();
local.addSubnet('0.0.0.0', 8);
local.addSubnet('127.0.0.0', 8);
local.addSubnet('169.254.0.0', 16);
local.addSubnet('::', 127, 'ipv6');
local.addSubnet('fe80::', 10, 'ipv6');

/** Whether a host, as in a URL, is `localhost`, or a loopback or link-local address. */
export function isLocal(host: string): boolean {
  const address = host.replace(/^\[|\]$/g, '');
  if (isIP(address) === 0) return host === 'localhost';
  return local.check(address, isIPv6(address) ? 'ipv6' : 'ipv4');
}

/**
 * The options of a request that keep it away from local addresses, whatever the host's name resolves to.
 * @throws OutgoingError if the host is such an address
 */
export function avoidLocal(host: string): { readonly lookup: LookupFunction } {
  const refusal = () =>
    new OutgoingError('guard', `The registry refers to ${host}, a local address of the controller.`);
  if (isLocal(host)) throw refusal();
  return {
    lookup: (name, options, done) =>
      lookup(name, options, (error, found, family) => {
        if (error !== null) return done(error, found, family);
        const addresses = typeof found === 'string' ? [found] : found.map(({ address }) => address);
        done(addresses.some(isLocal) ? refusal() : null, found, family);
      }),
  };
}
