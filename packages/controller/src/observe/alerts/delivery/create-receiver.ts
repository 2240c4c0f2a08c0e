import type { ProxySettings } from '@shoal/common';
import type { ReceiverSettings } from '../settings.js';
import { createAlertmanager } from './alertmanager.js';
import { createEmail } from './email.js';
import type { Receiver } from './receiver.js';
import { createWebhook } from './webhook.js';

function createReceiver(settings: ReceiverSettings, now: () => number, proxy?: ProxySettings): Receiver {
  switch (settings.kind) {
    case 'webhook':
      return createWebhook(settings, proxy);
    case 'alertmanager':
      return createAlertmanager(settings, now, proxy);
    case 'email':
      return createEmail(settings);
  }
}

/** Creates the receivers. Those with the same name are numbered. */
export function createReceivers(
  settings: readonly ReceiverSettings[],
  now: () => number,
  proxy?: ProxySettings,
): Receiver[] {
  const names = new Map<string, number>();
  return settings.map((one) => {
    const named = one.name !== undefined && { name: `${one.kind} ${one.name}` };
    const receiver = { ...createReceiver(one, now, proxy), ...named, severity: one.severity };
    const number = (names.get(receiver.name) ?? 0) + 1;
    names.set(receiver.name, number);
    return number === 1 ? receiver : { ...receiver, name: `${receiver.name} (${number})` };
  });
}
