// A program: `node FILE JSON` starts a controller, and uses each kind of other system once. It prints as JSON, by kind,
// `works` or why it failed. It is a process of its own, because Node.js reads NODE_USE_ENV_PROXY when it starts.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { type ControllerOptions, startController } from '../controller.js';
import { admin, options } from '../controller.test.support.js';
import { approve } from '../people/sso/oidc-provider.test.support.js';
import { Visitor } from '../people/sso.test.support.js';
import { send } from './outgoing/send.js';

/** The program's argument. */
export interface Trial {
  readonly directory: string;
  readonly config: ControllerOptions['config'];
  readonly acmeDirectory: string;
  readonly image: string;
}

const { directory, config, acmeDirectory, image } = JSON.parse(process.argv[2] ?? '') as Trial;
const controller = await startController(options(directory, config));
const { acme, alerts, backups, planner, underAttack } = controller.parts;

/** Each returns or throws its problem, if it has one. */
const uses: Record<string, () => Promise<string | null | undefined>> = {
  async sso() {
    const visitor = new Visitor({ controller, provider: { approve } });
    await visitor.open('sso/login');
    if (visitor.error === null) await visitor.open(await approve(visitor.location, 'ann'));
    await controller.parts.sso.current?.check();
    const failure = controller.parts.sso.current?.notices().find(({ code }) => code === 'sso-failing');
    return failure?.text ?? ((await visitor.user()) ? null : 'not logged in');
  },
  async acme() {
    const order = { name: 'shop', hosts: ['shop.example'], dnsProvider: 'zone', agreeTerms: true };
    await acme.order({ ...order, directory: acmeDirectory }, admin);
    for await (const _ of acme.follow('shop', new AbortController().signal));
    return null;
  },
  s3: () => backups.create('ann').then(() => null),
  webhook: async () => (await alerts.test()).find(({ receiver }) => receiver.startsWith('webhook'))?.error,
  alertmanager: async () =>
    (await alerts.test()).find(({ receiver }) => receiver.startsWith('alertm'))?.error,
  async cloudflare() {
    const answered = () => underAttack.view().providers.find((one) => one.answeredAt ?? one.problem);
    return (await until('a check of the zone', answered)).problem;
  },
  async export() {
    const token = readFileSync(join(controller.config.dataDir, 'metrics-token'), 'utf8').trim();
    const request = {
      headers: { authorization: `Bearer ${token}` },
      proxy: undefined,
      variables: 'never',
    } as const;
    const [outcome] = await until(
      'an export',
      async () => {
        const { body } = await send(`http://${controller.addresses.http}/metrics`, request);
        return /^shoal_export_(sent_total|failing)\S+ [1-9]/m.exec(String(body));
      },
      { intervalMs: 200 },
    );
    return outcome.includes('failing') ? outcome : null;
  },
  async registry() {
    const spec = `cluster: shoal\nservices:\n  web: { blueprint: container, nodes: all, params: { image: "${image}" } }\n`;
    const plan = await planner.plan({ spec, file: 'cluster.yaml', onNodes: false }, admin);
    return JSON.stringify(plan).includes('sha256:') ? null : JSON.stringify(plan);
  },
};

const outcomes = await Promise.all(
  Object.entries(uses).map(async ([kind, use]) => [kind, (await use().catch(messageOf)) ?? 'works']),
);
await controller.stop();
console.log(JSON.stringify(Object.fromEntries(outcomes)));
