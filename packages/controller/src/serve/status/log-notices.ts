import { createNotice, type LogShippingWarning, listed, type Notice, plainText } from '@shoal/common';
import type { HostCondition } from '../../fleet/nodes/host-reports.js';

const remedies: Readonly<Record<LogShippingWarning['code'], string>> = {
  'logs-behind': 'Check the load of that host and of the controller',
  'logs-dropped': 'To keep more, raise spool.maxBytes or logFiles.maxBytes in agent.yaml',
  'logs-unbounded': 'Fix that, or rotate the file yourself and set logFiles.maxBytes to off in agent.yaml',
};

/** One notice for each kind of problem that nodes have with their logs. */
export function logNotices(hosts: readonly HostCondition[]): Notice[] {
  const warnings = hosts.flatMap(({ name, logWarnings = [] }) =>
    logWarnings.map((one) => ({ name, ...one })),
  );
  return Object.entries(remedies).flatMap(([code, remedy]) => {
    const [first, ...others] = warnings.filter((warning) => warning.code === code);
    if (first === undefined) return [];
    const names = others.map(({ name }) => name);
    const also = names.length === 0 ? '' : `. This also affects ${listed(names, 3)}`;
    const text = `On node ${first.name}, ${plainText(first.text, 400)}. ${remedy}${also}`;
    return createNotice({ code: first.code, subject: { kind: 'node', name: first.name }, text });
  });
}
