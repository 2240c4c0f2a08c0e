import { execFile } from 'node:child_process';
import { appendFileSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { startHostlessAgent } from '@shoal/agent/testing/hostless-agent';
import { createLogger } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { programFile } from '@shoal/common/testing/program';
import { until } from '@shoal/common/testing/until';
import { startController } from '@shoal/controller';
import type { Testbed } from './follow.js';
import type { Scene } from './scene.js';

const exec: Testbed['exec'] = (script) =>
  new Promise((resolve) => {
    execFile('timeout', ['120', 'bash', '--norc', '-c', script], (error, stdout) =>
      resolve({ code: error === null ? 0 : Number(error.code ?? 1), stdout }),
    );
  });

const shoal = async (line: string) => (await promisify(execFile)('shoal', line.split(' '))).stdout.trim();

/** Its only job is to restart the controller in this process. */
const systemctl = `[ "$*" = 'restart shoal-controller' ] || exit 1
rm /run/started; kill -USR2 1
until [ -e /run/started ]; do sleep 0.1; done`;

/** A real controller with its default paths and ports, and agents that run no services. Only inside sandbox.sh. */
export async function sandboxTestbed({ nodes, license }: Scene): Promise<Testbed> {
  for (const [name, script] of Object.entries({ systemctl, shoal: `exec node ${programFile()} "$@"` }))
    writeFileSync(`/opt/bin/${name}`, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  writeFileSync('/etc/shoal/controller.yaml', '');
  const vendor = await TestVendor.create();
  const start = () =>
    startController({
      env: {},
      flags: { 'gossip.listen': '10.0.0.10:9896' },
      logger: createLogger({ name: 'controller', level: 'silent' }),
      trustedLicenseKeys: vendor.trust,
    });
  const joined = async () => {
    await until('the nodes to join', async () => {
      const views: { connected: boolean }[] = JSON.parse(await shoal('node ls --json'));
      return views.filter(({ connected }) => connected).length === nodes.length;
    });
    writeFileSync('/run/started', '');
  };
  let controller = await start();
  process.on('SIGUSR2', async () => {
    await controller.stop();
    controller = await start();
    await joined();
  });
  writeFileSync('/run/shoal.license', await vendor.issue());
  if (license) await shoal('license install /run/shoal.license');
  const token = await shoal(`token create --uses ${nodes.length || 1}`);
  const agents: { stop(): Promise<void> }[] = [];
  for (const [index, node] of nodes.entries()) {
    const [name = '', site = 'default'] = node.split('@');
    const address = `10.0.0.${11 + index}`;
    appendFileSync('/etc/hosts', `${address} ${name}\n`);
    const agent = await startHostlessAgent({
      env: {},
      flags: {
        'node.name': name,
        'node.site': site,
        dataDir: `/var/lib/nodes/${name}`,
        'cluster.controller': 'controller:9898',
        'cluster.token': token,
        'gossip.listen': `${address}:9896`,
        'metrics.listen': `${address}:9899`,
        supervisor: 'systemd',
        'log.level': 'silent',
      },
    });
    agents.push(agent);
  }
  await joined();
  return {
    async stop() {
      await Promise.all(agents.map((agent) => agent.stop()));
      await controller.stop();
    },
    async exec(script) {
      const { code, stdout } = await exec(script);
      // These doubts only come from the missing access logs, so nobody should copy them to a page.
      return { code, stdout: stdout.replaceAll(/^[\w-]+: not verified: .*\n/gm, '') };
    },
  };
}
