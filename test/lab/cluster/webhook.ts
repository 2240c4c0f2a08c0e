import type { Notice } from '@shoal/common';
import type { Cluster } from './cluster.js';

/** What a webhook got. `at`: when, ms since the epoch. */
export interface WebhookMessage {
  readonly at: number;
  readonly text: string;
  readonly alerts: readonly (Notice & { readonly status: string; readonly endedAt: number | null })[];
}

const [port, file] = [9950, '/root/messages'];

const program = `
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
createServer(async (request, response) => {
  appendFileSync('${file}', JSON.stringify({ at: Date.now(), ...(await json(request)) }) + '\\n');
  response.end();
}).listen(${port}, '127.0.0.1');
`;

/** Sends the cluster's alerts to a program on the controller's host. The result reads all that it has got. */
export async function startWebhook({ controller, shoal }: Cluster): Promise<() => Promise<WebhookMessage[]>> {
  await controller.write('/opt/webhook.mjs', program);
  await controller.exec(['systemd-run', '--unit=webhook', '/usr/lib/shoal/node', '/opt/webhook.mjs']);
  await controller.write('/root/alerts.yaml', `receivers: [{ webhook: "http://127.0.0.1:${port}/" }]\n`);
  await shoal(['settings', 'set', 'alerts', '/root/alerts.yaml']);
  return async () => {
    const { stdout } = await controller.exec(`cat ${file} || true`);
    return stdout
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line) as WebhookMessage);
  };
}
