import type { NodeView } from '@shoal/common';
import t from 'tap';
import { nodesDown } from '../../observe/alerts/conditions/servers-down.js';
import { nodeNamed } from '../../observe/alerts/facts.test.support.js';
import { nodeNotices } from './node-notices.js';

t.test("a change on a node doesn't hide that it is unhealthy or unreachable", async (t) => {
  const services = [{ service: 'web', health: 'unhealthy', detail: '' }] as unknown as NodeView['services'];
  const codes = (more: Partial<NodeView>) => nodeNotices(nodeNamed('a', more), 0).map(({ code }) => code);
  t.same(codes({ status: 'converging', services }), ['node-unhealthy']);
  t.same(codes({ status: 'converging', services, draining: ['web'] }), []);
  t.same(codes({ status: 'converging', member: 'dead' }), ['node-unreachable']);
  t.same(codes({ status: 'failed', services }), ['node-failed', 'node-unhealthy']);
  t.match(nodesDown([nodeNamed('a', { status: 'failed', services })]), [{ code: 'node-unhealthy' }]);
});
