import type { AdoptionOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Adopting programs that already run on a node. A plan is audited too, because it reads the host's files. */
export const adoptionOperations: Rows<AdoptionOperations> = {
  'adoption.plan': {
    name: 'adoption.plan',
    summary: 'Propose a spec for the nginx, HAProxy or KrakenD that runs on a node',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/nodes/:node/adoption/plan' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.adoptions.plan(input, actor),
  },
  'adoption.apply': {
    name: 'adoption.apply',
    summary: 'Store the secrets of a proposed adoption, commit its spec and roll it out',
    role: 'operator',
    stream: false,
    http: { method: 'POST', path: '/nodes/:node/adoption/apply' },
    audit: { input: ({ node, program, secretsOnly }) => ({ node, program, secretsOnly }) },
    run: (input, { parts, actor }) => parts.adoptions.apply(input, actor),
  },
};
