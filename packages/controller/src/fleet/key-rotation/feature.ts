import type { KeySetView, SigningKeyOperations } from '@shoal/common';
import { outsideScope } from '../../base/callers/outside-scope.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { NodeNeeds, type NodeNeedsDeps } from '../certificate-delivery/node-needs.js';
import { alertCodes, heldRotations, signingKeyProblems } from './problems.js';
import { SigningKeys, type SigningKeysDeps } from './signing-keys.js';

export interface OperationDeps {
  readonly signingKeys: Pick<SigningKeys, 'list' | 'get' | 'rotate' | 'remove'>;
}

/** Signing keys, without their private parts. A change affects everyone who validates, so it takes no scope. */
const operations: Rows<SigningKeyOperations, OperationDeps> = {
  'key.list': {
    summary: 'List the sets of signing keys',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/signing-keys' },
    run: async (_input, { parts }) => ({ sets: parts.signingKeys.list() }),
  },
  'key.get': {
    summary: 'Show a set of signing keys, its history, and which keys each node has confirmed',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/signing-keys/:name' },
    run: async ({ name }, { parts }) => parts.signingKeys.get(name),
  },
  'key.rotate': {
    summary: 'Start the rotation of a signing key, or replace a leaked one at once',
    role: 'operator',
    http: { method: 'POST', path: '/signing-keys/:name/rotate' },
    audit: { input: ({ name, now = false }) => ({ name, now }) },
    run: (input, { parts, actor }) => parts.signingKeys.rotate(input, actor),
  },
  'key.remove': {
    summary: 'Remove a set of signing keys that is no longer used',
    role: 'operator',
    http: { method: 'POST', path: '/signing-keys/:name/remove' },
    audit: { input: ({ name }) => ({ name }) },
    run: async ({ name }, { parts, actor }) => {
      await parts.signingKeys.remove(name, actor);
      return { name };
    },
  },
};

export const signingKeys = feature({
  name: 'signing keys',
  alertCodes,
  operations,
  open(deps: Omit<SigningKeysDeps, 'needs'> & NodeNeedsDeps) {
    const signingKeys = new SigningKeys({ ...deps, needs: new NodeNeeds(deps) });
    return {
      parts: { signingKeys },
      running: signingKeys,
      conditions() {
        const [sets, now] = [signingKeys.list(), deps.now()];
        return [...signingKeyProblems(sets, now), ...heldRotations(sets, now)];
      },
    };
  },
  // Everyone may see public keys, as in the spec. Of their users, a caller only sees those in its scope.
  scoped({ signingKeys }, reach) {
    const show = ({ fixedCertificates: _, ...view }: KeySetView): KeySetView => {
      const holders = view.holders.filter(({ node, service }) => reach.has(node, service));
      const waitsFor = view.waitsFor.filter((name) => holders.some(({ node }) => node === name));
      return { ...view, holders, waitsFor };
    };
    const refuse = () => Promise.reject(outsideScope(reach.caller, "the cluster's signing keys"));
    return {
      signingKeys: {
        list: () => signingKeys.list().map(show),
        get: (name) => show(signingKeys.get(name)),
        rotate: refuse,
        remove: refuse,
      },
    };
  },
});
