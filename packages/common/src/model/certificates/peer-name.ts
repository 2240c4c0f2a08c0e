import { memoizeByIdentity } from '../../base/memoize.js';
import { templatesOf, textsOf } from '../template/template-texts.js';

/** The cluster's CA issues names in this domain only to the service that they name. */
export const peerDomain = 'peers.shoal.internal';

/** The host name by which the nodes of a replicated service recognize each other. */
export function peerNameOf(service: string): string {
  return `${service}.${peerDomain}`;
}

/** Whether a certificate for this host, which can be a wildcard, could pass for a service's own. */
export function isPeerName(host: string): boolean {
  return host.toLowerCase().replace(/\.$/, '').endsWith(`.${peerDomain}`);
}

/** Whether the templates of a blueprint, or of a service in a manifest, use a certificate's `peerName`. */
export const usesPeerName: (owner: { readonly variables?: object; readonly steps: object }) => boolean =
  memoizeByIdentity(({ variables, steps }) =>
    [...textsOf([variables, steps], [])].some(({ text }) => /\bpeerName\b/.test(templatesOf(text))),
  );
