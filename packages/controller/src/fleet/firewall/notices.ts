import {
  createNotice,
  formatDuration,
  listed,
  type Notice,
  refusalMs,
  type ServiceFirewallView,
  type VisitorView,
} from '@shoal/common';

/** Those that deserve attention. Refusals from the internet are only counted. */
export function recentRefusals(visitors: readonly VisitorView[], now: number): VisitorView[] {
  return visitors.filter(
    ({ outcome, isInternet, lastAt }) => outcome === 'refused' && !isInternet && now - lastAt < refusalMs,
  );
}

function clientsText(visitors: readonly VisitorView[]): string {
  const clients = visitors.map(({ client, port }) => `${client} at ${port}`);
  const remedies = [...new Set(visitors.map(({ remedy }) => remedy))];
  return `${listed(clients, 3)}. To admit ${clients.length === 1 ? 'it' : 'them'}: ${listed(remedies, 3, '; ')}`;
}

function closeAction(...services: string[]) {
  const command = ['shoal firewall close', ...services].join(' ');
  return { code: 'firewall-close', text: 'Refuse them now', command, link: null };
}

function ofService({ service, visitors }: ServiceFirewallView, now: number): Notice[] {
  const subject = { kind: 'service', name: service } as const;
  const show = {
    code: 'firewall',
    text: 'See all clients',
    command: `shoal firewall show ${service}`,
    link: null,
  };
  const recorded = visitors.filter(({ outcome }) => outcome === 'recorded');
  const refused = recentRefusals(visitors, now);
  const notices: Notice[] = [];
  if (recorded.length > 0) {
    const text = `${service} stays open, because it has clients that the spec doesn't declare: ${clientsText(recorded)}`;
    notices.push(createNotice({ code: 'ports-open', subject, text, actions: [show, closeAction(service)] }));
  }
  if (refused.length > 0) {
    const text = `The firewall of ${service} has refused ${clientsText(refused)}`;
    notices.push(createNotice({ code: 'connection-refused', subject, text, actions: [show] }));
  }
  return notices;
}

/** Who was refused lately, and which services aren't closed yet. */
export function firewallNotices(services: readonly ServiceFirewallView[], now: number): Notice[] {
  const quiet = services.filter(
    ({ closesInMs, visitors }) =>
      closesInMs !== null && !visitors.some(({ outcome }) => outcome === 'recorded'),
  );
  const notices = services.flatMap((service) => ofService(service, now));
  if (quiet.length === 0) return notices;
  const leftMs = Math.max(...quiet.map(({ closesInMs }) => closesInMs ?? 0));
  const when = leftMs === 0 ? 'once all nodes have recorded' : `in ${formatDuration(leftMs)}`;
  const names = listed(
    quiet.map(({ service }) => service),
    5,
  );
  const text = `The firewall is recording who connects to ${names}. If only declared clients do, it refuses all others ${when}`;
  const subject = { kind: 'network', name: '' } as const;
  return [
    ...notices,
    createNotice({ code: 'ports-recording', severity: 'info', subject, text, actions: [closeAction()] }),
  ];
}
