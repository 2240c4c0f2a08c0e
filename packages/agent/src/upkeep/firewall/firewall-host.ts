import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { containerName, listIfExists } from '@shoal/common';
import { mustRun } from '../../converge/context/step-handler.js';
import type { RunCommand } from '../../host/command.js';
import { writeChanged } from '../../host/write-changed.js';
import { isInstalled } from '../../supervise/launch.js';
import { containersUnknown, firewallDirectory, firewallUnit, loader, ruleFiles, unitFiles } from './files.js';
import type { Identity } from './identities.js';
import { type Listener, parseListeners } from './listeners.js';
import { type Ruleset, table } from './ruleset.js';
import { parseTable, type TableContents } from './sightings.js';

const limit = { timeoutMs: 60_000 };

/** Removes the rules of a host whose services have stopped for good, so that other programs can have their ports. */
export async function removeFirewall(run: RunCommand): Promise<void> {
  if (!existsSync(loader)) return;
  await mustRun(run, ['systemctl', 'disable', '--now', firewallUnit], limit);
  for (const path of [...unitFiles.keys(), firewallDirectory])
    await rm(path, { recursive: true, force: true });
}

/** The files, the unit and the table of this host's firewall. */
export class FirewallHost {
  readonly #run: RunCommand;
  readonly #install: (name: string) => Promise<void>;

  constructor(run: RunCommand, install: (name: string) => Promise<void>) {
    this.#run = run;
    this.#install = install;
  }

  /** Puts the rules in force, now and after a reboot. False: the kernel can't tell containers apart. Throws StepError. */
  async load({ text }: Ruleset, identities: readonly Identity[], isFirst: boolean): Promise<boolean> {
    if (!isInstalled('nft')) await this.#install('nftables');
    await writeChanged(ruleFiles(text, identities));
    const { code } = await this.#run(['sh', loader], limit);
    // The second run has the error.
    if (code !== 0 && code !== containersUnknown) await mustRun(this.#run, ['sh', loader], limit);
    if (await writeChanged(unitFiles)) await this.#systemctl('daemon-reload');
    if (isFirst) {
      await this.#systemctl('enable', '--now', '--no-reload', firewallUnit);
      await this.#removeTablesByService();
    }
    return code !== containersUnknown;
  }

  /** What the rules have noted since the last call. Undefined: there is no table. */
  async collect(): Promise<TableContents | undefined> {
    const json = await this.#output([
      'nft',
      '--json',
      '--numeric-protocol',
      'list',
      'table',
      ...table.split(' '),
    ]);
    if (json === '') return undefined;
    const contents = parseTable(json);
    const flushes = contents.filled.map((name) => `flush set ${table} ${name}`);
    if (flushes.length > 0) await this.#run(['nft', flushes.join('; ')], limit);
    return contents;
  }

  /** The ids of those users that exist. */
  async uids(names: readonly string[]): Promise<Map<string, number>> {
    const rows = (await this.#output(['getent', 'passwd', '--', ...names]))
      .split('\n')
      .map((line) => line.split(':'));
    return new Map(
      rows.flatMap(([name = '', , uid = '']) =>
        uid === ''
          ? []
          : [
              [name, Number(uid)],
              [uid, Number(uid)],
            ],
      ),
    );
  }

  /** The MAC address of a service's container on the bridge. Undefined: it doesn't run. */
  async mac(service: string): Promise<string | undefined> {
    const format = '--format={{range .NetworkSettings.Networks}}{{.MacAddress}}{{end}}';
    return /^([\da-f]{2}:){5}[\da-f]{2}/.exec(
      await this.#output(['podman', 'container', 'inspect', format, containerName(service)]),
    )?.[0];
  }

  /** Empty without a recent iproute2. */
  async listeners(): Promise<Listener[]> {
    return parseListeners(
      await this.#output(['ss', '--listening', '--tcp', '--numeric', '--no-header', '--cgroup']),
    );
  }

  /** Shoal 0.4.0 left a table for each service with `reachableFrom`. They stay until the new rules are in force. */
  async #removeTablesByService(): Promise<void> {
    for (const file of (await listIfExists(firewallDirectory)).filter((name) => name.endsWith('.nft'))) {
      const service = file.slice(0, -'.nft'.length);
      const unit = `shoal-firewall-${service}.service`;
      await this.#run(['systemctl', 'disable', '--now', unit], limit);
      for (const path of [`nftables.service.d/shoal-${service}.conf`, unit])
        await rm(`/etc/systemd/system/${path}`, { force: true });
      await this.#systemctl('daemon-reload');
      await rm(`${firewallDirectory}/${file}`);
    }
  }

  async #systemctl(...words: string[]): Promise<void> {
    await mustRun(this.#run, ['systemctl', ...words], limit);
  }

  async #output(command: readonly string[]): Promise<string> {
    const chunks: Buffer[] = [];
    await this.#run(command, { ...limit, onOutput: (chunk) => void chunks.push(chunk) });
    return Buffer.concat(chunks).toString();
  }
}
