import { type ActionSummary, type NodeView, ShoalError } from '@shoal/common';
import { isHealthy } from './report.js';

/**
 * The node to ask, among those of a service: its primary if that is wanted, otherwise the best that is connected.
 * @throws ShoalError `service-node-needed`
 */
export function chooseNode(
  nodes: readonly Pick<NodeView, 'name' | 'connected' | 'services'>[],
  service: string,
  wanted: ActionSummary['node'] = 'any',
): string {
  const running = nodes.flatMap(({ name, connected, services }) =>
    services.filter((one) => connected && one.service === service).map((status) => ({ name, status })),
  );
  const refused = (message: string) =>
    new ShoalError('service-node-needed', message, { hint: 'Choose a node with --node.' });
  if (wanted === 'named' && nodes.length > 1) throw refused('The result of this action depends on its node');
  const able = running.filter(({ status }) => wanted !== 'primary' || status.primary);
  const chosen = able.find(({ status }) => !status.stopped && isHealthy({ services: [status] })) ?? able[0];
  if (chosen !== undefined) return chosen.name;
  throw refused(
    `No connected node ${wanted === 'primary' ? 'is the primary of' : 'runs'} the service "${service}"`,
  );
}
