import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { jsonObject } from '@shoal/common';
import { filesAt } from '../existing/existing-files.js';
import type { ConfigFiles } from './config-files.js';
import { checksOf, flagValues, type Invocation, originOf, type Program } from './program.js';

/** The settings that locate the pages for health and figures. */
interface Settings {
  readonly port?: number;
  readonly listen_ip?: string;
  readonly tls?: { readonly disabled?: boolean };
  readonly extra_config?: {
    readonly router?: { readonly health_path?: string };
    readonly 'telemetry/metrics'?: { readonly listen_address?: string; readonly endpoint_disabled?: boolean };
  };
}

/** The value of a flag, also from `--flag=value` and from joined flags such as `-dc`. */
function flagOf({ words }: Invocation, short: string, long: string): string | undefined {
  const split = words.flatMap(
    (word) => /^(-[\w-]+)=(.*)$/.exec(word)?.slice(1) ?? [word.replace(/^-[de]+(?=[cp]$)/, '-')],
  );
  return flagValues(split, short, long).at(-1);
}

function mainFile(invocation: Invocation): string {
  return resolve(invocation.directory, flagOf(invocation, '-c', '--config') ?? 'krakend.json');
}

async function readTree(directory: string, files: ConfigFiles): Promise<void> {
  for (const path of await filesAt(directory)) await files.read(path);
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
    if (entry.isDirectory() && !entry.name.startsWith('.'))
      await readTree(join(directory, entry.name), files);
  }
}

/** KrakenD: its file, and the directories of a flexible configuration. */
export const krakend: Program = {
  checkArguments: (invocation) => ['check', '-c', mainFile(invocation)],

  async read(invocation, files) {
    const { environment, directory } = invocation;
    // Undefined for a template, or another format.
    const settings: Settings | undefined = jsonObject(await files.read(mainFile(invocation)));
    for (const name of environment['FC_ENABLE'] ? ['FC_SETTINGS', 'FC_PARTIALS', 'FC_TEMPLATES'] : []) {
      const path = environment[name];
      if (path) await readTree(resolve(directory, path), files);
    }
    const port =
      flagOf(invocation, '-p', '--port') ??
      environment['KRAKEND_PORT'] ??
      (settings && (settings.port ?? 8080));
    const isTls = Boolean(settings?.tls) && settings?.tls?.disabled !== true;
    const [origin] = originOf(`${settings?.listen_ip ?? ''}:${port ?? ''}`, isTls);
    if (origin === undefined) return {};
    const page = settings?.extra_config?.router?.health_path ?? '/__health';
    const metrics = settings?.extra_config?.['telemetry/metrics'];
    const [stats] =
      metrics && !metrics.endpoint_disabled ? originOf(metrics.listen_address ?? ':8090', false) : [];
    return {
      ...checksOf([origin]),
      probes: [`${origin}${page}`],
      ...(stats && { statsUrl: `${stats}/__stats` }),
    };
  },
};
