import { createNotice, type Notice, plainText, utcTime } from '@shoal/common';
import type { Notifier } from './delivery/notifier.js';

/** Reports a receiver that doesn't accept messages. */
export function receiverNotice({ name, problem }: Pick<Notifier, 'name' | 'problem'>): Notice[] {
  if (problem === undefined) return [];
  const { since, message } = problem;
  return [
    createNotice({
      code: 'alerts-not-sent',
      subject: { kind: 'controller', name: '' },
      text: `Alerts can't be sent to ${name} since ${utcTime(since)}: ${plainText(message)}`,
      at: since,
      actions: [{ code: 'alert-test', text: 'Test it', command: 'shoal alert test', link: '/alerts' }],
    }),
  ];
}
