import { t } from 'tap';
import { Targets } from '../nodes/targets.js';
import { NodeNeeds, type NodeNeedsDeps } from './node-needs.js';

t.test(
  'a node gets the certificates that each service has in its own revisions, and no others',
  async (t) => {
    const targets = new Targets();
    targets.good = { active: 4, services: { lb: 1, shop: 2 } };
    const shop = { revision: 3, good: 2, before: 2, rollout: 3, attempt: 1, undo: false };
    targets.stored([
      { node: 'canary', attempt: 1, restAttempt: 1, services: { shop } },
      { node: 'other', attempt: 1, restAttempt: 1, services: {} },
    ]);
    const at = (_place: unknown, revision: number) => ({
      manifest: {
        services: ['blog', 'lb', 'shop'].map((name) => ({ name, certificates: [{ name: name + revision }] })),
      },
    });
    const deps = { targets, nodes: { place: () => ({}) }, manifests: { at, spec: () => ({}) } };
    const needs = new NodeNeeds(deps as unknown as NodeNeedsDeps);
    t.same(needs.certificates('canary'), ['blog4', 'lb1', 'shop2', 'shop3']);
    t.same(needs.certificates('other'), ['blog4', 'lb1', 'shop2']);
  },
);
