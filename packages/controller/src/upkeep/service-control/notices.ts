import { createNotice, getOrAdd, listed, type NodeView, type Notice } from '@shoal/common';

/** A notice for each service that an operator has stopped on some of these nodes. */
export function stoppedNotices(nodes: readonly NodeView[]): Notice[] {
  const byService = new Map<string, string[]>();
  for (const { name, services } of nodes)
    for (const { service } of services.filter(({ stopped }) => stopped)) {
      getOrAdd(byService, service, () => []).push(name);
    }
  return [...byService].map(([name, names]) =>
    createNotice({
      code: 'service-stopped',
      severity: 'info',
      subject: { kind: 'service', name },
      text: `An operator has stopped ${name} on ${listed(names, 5)}`,
      actions: [
        {
          code: 'service-start',
          text: 'Start it',
          command: `shoal service start ${name}`,
          link: `/services/${name}`,
        },
      ],
    }),
  );
}
