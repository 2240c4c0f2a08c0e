import { type ProxySettings, ShoalError } from '@shoal/common';
import { readSecretFile } from '../../../base/config/secret-file.js';
import { postJson } from '../../../base/outgoing/post-json.js';
import type { ReceiverSettings } from '../settings.js';
import { messageText } from './message-text.js';
import type { AlertMessage, Receiver } from './receiver.js';

type WebhookSettings = Extract<ReceiverSettings, { readonly kind: 'webhook' }>;

/**
 * Changes what Slack and Mattermost would interpret: links, mentions such as `<!channel>` and `@all`, and
 * Markdown links.
 */
function chatText(text: string): string {
  return text
    .replaceAll('<', '‹')
    .replaceAll('>', '›')
    .replaceAll('](', '] (')
    .replaceAll(/@(?=\w)/g, '@\u2060');
}

/** The body of a request. `text` is for chats, the rest for programs. */
function webhookBody(message: AlertMessage): object {
  const { cluster, console, alerts } = message;
  return {
    text: chatText(messageText(message)),
    cluster,
    console,
    alerts: alerts.map((alert) => ({ status: alert.endedAt === null ? 'active' : 'resolved', ...alert })),
  };
}

/** The address, from its file if it is secret. */
export async function addressOf(settings: WebhookSettings): Promise<string> {
  if ('url' in settings) return settings.url;
  const url = await readSecretFile(settings.urlFile);
  if (/^https?:\/\//.test(url) && URL.parse(url) !== null) return url;
  throw new ShoalError('content-invalid', `${settings.urlFile} must contain an address with https://`);
}

/** Posts messages as JSON, which Slack and Mattermost can show. */
export function createWebhook(settings: WebhookSettings, proxy: ProxySettings | undefined): Receiver {
  const name = 'url' in settings ? new URL(settings.url).host : settings.urlFile;
  return {
    name: `webhook ${name}`,
    send: async (message, signal) => {
      const { tokenFile } = settings;
      await postJson(await addressOf(settings), webhookBody(message), { tokenFile, proxy, signal });
    },
  };
}
