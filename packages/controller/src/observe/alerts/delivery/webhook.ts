import { type ProxySettings, ShoalError } from '@shoal/common';
import { readSecretFile } from '../../../base/config/secret-file.js';
import { postJson } from '../../../base/outgoing/post-json.js';
import type { ReceiverSettings } from '../settings.js';
import type { Receiver } from './receiver.js';
import { chatBody, formatOf, pagerDutyEvents } from './webhook-bodies.js';

type WebhookSettings = Extract<ReceiverSettings, { readonly kind: 'webhook' }>;

/** The address, from its file if it is secret. */
export async function addressOf(settings: WebhookSettings): Promise<string> {
  if ('url' in settings) return settings.url;
  const url = await readSecretFile(settings.urlFile);
  if (/^https?:\/\//.test(url) && URL.parse(url) !== null) return url;
  throw new ShoalError('content-invalid', `${settings.urlFile} must contain an address with https://`);
}

/** Posts messages as JSON, in the format that the receiver understands. */
export function createWebhook(settings: WebhookSettings, proxy: ProxySettings | undefined): Receiver {
  const name = 'url' in settings ? new URL(settings.url).host : settings.urlFile;
  return {
    name: `webhook ${name}`,
    send: async (message, signal) => {
      const { tokenFile } = settings;
      const url = await addressOf(settings);
      const format = settings.format ?? formatOf(url);
      if (format !== 'pagerduty')
        return postJson(url, chatBody(format, message), { tokenFile, proxy, signal });
      if (tokenFile === undefined)
        throw new ShoalError('alert-not-sent', "PagerDuty needs its integration key as the receiver's token");
      for (const event of pagerDutyEvents(message, await readSecretFile(tokenFile)))
        await postJson(url, event, { proxy, signal });
    },
  };
}
