import type { PlanNode, PortChange } from '@shoal/common';
import { listed } from '@shoal/common/words';

/** What happens to each service on which nodes, according to their dry runs: `lb reloads on lb-1, lb-2.` */
export function actionSentences(nodes: readonly PlanNode[]): string[] {
  const places = new Map<string, string[]>();
  for (const { node, services, differences } of nodes) {
    for (const service of services) {
      const own = differences.filter((one) => one.service === service);
      const action = own.find((one) => one.action !== undefined)?.action ?? 'change';
      const verb = own.some(({ step }) => step === 'remove') ? 'is removed' : `${action}s`;
      const key = `${service} ${verb}`;
      places.set(key, [...(places.get(key) ?? []), node]);
    }
  }
  return [...places].map(([what, names]) => `${what} on ${listed(names, 12)}.`);
}

/** `lb opens port 443 (https).` */
export function portSentence({ service, action, port, protocol, name, isLocal }: PortChange): string {
  const kind = protocol === 'udp' ? 'UDP port' : 'port';
  return `${service} ${action}s ${kind} ${port} (${name})${isLocal ? ', only for its own host' : ''}.`;
}
