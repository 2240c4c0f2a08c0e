import type { SilenceTarget } from '@shoal/common';
import t from 'tap';
import type { Condition } from '../../records/feature/condition.js';
import { isSilenced } from './is-silenced.js';

const about = (
  kind: 'node' | 'service',
  name: string,
  code: string,
  more: Partial<Condition>,
): Condition => ({
  code,
  subject: { kind, name },
  text: '',
  nodes: [name],
  ...more,
});
const behind = { nodes: ['lb'], backendNodes: ['n1'] };
const conditions = {
  down: about('node', 'n1', 'node-down', {}),
  unhealthy: about('node', 'n1', 'node-unhealthy', { services: ['web'] }),
  twoUnhealthy: about('node', 'n2', 'node-unhealthy', { services: ['web', 'db'] }),
  backend: about('service', 'edge', 'backend-down', { ...behind, services: ['web'] }),
  twoBackends: about('service', 'edge', 'backend-down', { nodes: ['lb'], backendNodes: ['n1', 'n2'] }),
  errors: about('service', 'web', 'errors-high', { nodes: ['n1'] }),
  visitors: about('service', 'edge', 'errors-high', behind),
};
const silenced = (silence: SilenceTarget): string =>
  Object.entries(conditions)
    .flatMap(([name, condition]) => (isSilenced(condition, [silence]) ? name : []))
    .join(' ');

t.test('a silence covers what is only about its node, service and code', async (t) => {
  t.equal(silenced({ node: 'n1' }), 'down unhealthy backend');
  t.equal(silenced({ node: 'lb' }), '');
  t.equal(silenced({ service: 'web' }), 'unhealthy backend errors');
  t.equal(silenced({ service: 'web', node: 'n2' }), '');
  t.equal(silenced({ alert: 'errors-high' }), 'errors visitors');
  t.equal(silenced({ alert: 'node-unhealthy', node: 'n2' }), 'twoUnhealthy');
});
