import type { AdoptionOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { Adoptions, type AdoptionsDeps } from './adoptions.js';

export interface OperationDeps {
  readonly adoptions: Pick<Adoptions, 'plan' | 'apply'>;
}

/** Adopting programs that already run on a node. A plan is audited too, because it reads the host's files. */
const operations: Rows<AdoptionOperations, OperationDeps> = {
  'adoption.plan': {
    summary: 'Propose a spec for the nginx, HAProxy or KrakenD that runs on a node',
    role: 'operator',
    http: { method: 'POST', path: '/nodes/:node/adoption/plan' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.adoptions.plan(input, actor),
  },
  'adoption.apply': {
    summary: 'Store the secrets of a proposed adoption, commit its spec and roll it out',
    role: 'operator',
    http: { method: 'POST', path: '/nodes/:node/adoption/apply' },
    audit: { input: ({ node, program, secretsOnly }) => ({ node, program, secretsOnly }) },
    run: (input, { parts, actor }) => parts.adoptions.apply(input, actor),
  },
};

export const adoptions = feature({
  name: 'adoptions',
  operations,
  open: (deps: Omit<AdoptionsDeps, 'clusterName'> & { readonly cluster: { readonly name: string } }) => ({
    parts: { adoptions: new Adoptions({ ...deps, clusterName: deps.cluster.name }) },
  }),
});
