import { createHmac } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { ShoalError } from '@shoal/common';
import { hashOf, isSecretOf } from '../../people/access/secrets.js';

/** A request to the webhook. Its body is only signed, never parsed: the branch itself says what is new. */
export interface Delivery {
  readonly headers: IncomingHttpHeaders;
  readonly body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** GitHub sends no larger ones. */
const largestBody = 25 * 2 ** 20;

/**
 * Checks GitLab's token, or the HMAC-SHA256 of GitHub, Gitea, Forgejo and Bitbucket. `secret` is empty without a webhook.
 * @throws ShoalError `git-webhook-refused`
 */
export async function checkDelivery({ headers, body }: Delivery, secret: string): Promise<void> {
  const refusal = new ShoalError(
    'git-webhook-refused',
    "The webhook's signature or token is missing or wrong",
    {
      hint: 'Create a secret, and enter it on the Git server: shoal git webhook',
    },
  );
  const token = headers['x-gitlab-token']?.toString();
  const signature = (
    headers['x-hub-signature-256'] ??
    headers['x-gitea-signature'] ??
    headers['x-hub-signature']
  )?.toString();
  if (secret === '') throw refusal;
  if (token !== undefined && isSecretOf(token, hashOf(secret))) return;
  if (signature === undefined) throw refusal;
  const hmac = createHmac('sha256', secret);
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > largestBody)
      throw new ShoalError('git-webhook-refused', "The webhook's body has more than 25 MiB");
    hmac.update(chunk);
  }
  if (!isSecretOf(signature.replace(/^sha256=/, ''), hashOf(hmac.digest('hex')))) throw refusal;
}
