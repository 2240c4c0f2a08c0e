import { capitalized, type ProxySettings, plainText } from '@shoal/common';
import { postJson } from '../../../base/outgoing/post-json.js';
import type { ReceiverSettings } from '../settings.js';
import type { AlertMessage, Receiver, SentAlert } from './receiver.js';

/** Alertmanager expects active alerts to be sent again within 30 s to 3 min. */
const repeatMs = 60_000;
/** It resolves an alert by itself if the controller is silent for this long. */
const silenceMs = 5 * 60_000;

/** `errors-high` as `ShoalErrorsHigh`, like the rules in deploy/prometheus. */
function alertName(code: string): string {
  return `Shoal${code.split('-').map(capitalized).join('')}`;
}

function alertBody(alert: SentAlert, { cluster, console }: AlertMessage, now: number): object {
  const { code, severity, subject, text, at, endedAt, actions } = alert;
  const commands = actions.map(({ text: what, command }) => `${what}: ${command}`);
  const link = actions.find((action) => action.link !== null)?.link ?? '/';
  return {
    // They identify the alert, so they must not change while it is active.
    labels: {
      alertname: alertName(code),
      cluster,
      severity,
      [subject.kind.replaceAll('-', '_')]: subject.name,
    },
    annotations: { summary: plainText(text, 600), description: commands.join('\n') },
    startsAt: new Date(at).toISOString(),
    endsAt: new Date(endedAt ?? now + silenceMs).toISOString(),
    generatorURL: `${console}${link}`,
  };
}

/** The body of a request to Alertmanager's API, version 2. `now`: ms since the epoch. */
export function alertmanagerBody(message: AlertMessage, now: number): readonly object[] {
  return message.alerts.map((alert) => alertBody(alert, message, now));
}

/** Sends alerts to Alertmanager, which groups and repeats them as it is configured. */
export function createAlertmanager(
  { url, tokenFile, login }: Extract<ReceiverSettings, { readonly kind: 'alertmanager' }>,
  now: () => number,
  proxy: ProxySettings | undefined,
): Receiver {
  const api = `${url.replace(/\/+$/, '')}/api/v2/alerts`;
  return {
    name: `alertmanager ${new URL(url).host}`,
    repeatMs,
    send: async (message, signal) =>
      postJson(api, alertmanagerBody(message, now()), { tokenFile, login, proxy, signal }),
  };
}
