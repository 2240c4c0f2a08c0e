import { readSecretFile } from '../../base/config/secret-file.js';
import { addressOf } from '../../observe/alerts/delivery/webhook.js';
import { type Provider, Refusal } from './provider.js';
import { type ProviderAnswer, request } from './request.js';
import type { ProviderHookSettings } from './settings.js';

/** Posts `start` and `stop`, each at least once. */
export function createProviderHook(settings: ProviderHookSettings, cluster: string): Provider {
  const { name, tokenFile } = settings;
  return {
    id: `webhook ${name}`,
    name,
    kind: 'webhook',
    async align(attempt) {
      const { attack, change, remember, report, checkActive } = attempt;
      // Any request could trigger a webhook, so a check only reads its files.
      const url = await addressOf(settings);
      if (tokenFile !== undefined) await readSecretFile(tokenFile);
      if (attack === null ? change === undefined : change?.phase === 'on') return false;
      // A start must also be repeated after a stop whose answer was lost. A full disk doesn't prevent the stop.
      if (attack === null) await remember({ phase: 'requested' }).catch(() => undefined);
      else await remember({ phase: 'requested' });
      checkActive();
      const body = { action: attack === null ? 'stop' : 'start', cluster, provider: name, attack };
      const error = errorOf(await request(url, { method: 'POST', body, tokenFile }, attempt), tokenFile);
      if (error instanceof Refusal && change === undefined) await remember(undefined);
      if (error !== undefined) throw error;
      await remember(attack === null ? undefined : { phase: 'on' });
      report(attack === null ? 'is switched off' : 'is switched on');
      return true;
    },
  };
}

function errorOf({ status, waitMs }: ProviderAnswer, tokenFile: string | undefined): Error | undefined {
  if (status < 300) return undefined;
  const answered = `the webhook answered ${status}`;
  if (status >= 500) return new Error(answered);
  if (status !== 401 && status !== 403) return new Refusal(answered, waitMs);
  return new Refusal(
    tokenFile === undefined
      ? `${answered}. Check its address, or set tokenFile in controller.yaml`
      : `${answered}. Its token may have been revoked. Save a valid one in ${tokenFile}. No restart is needed`,
  );
}
