import { readFile } from 'node:fs/promises';
import { coded } from '@shoal/common';
import { isReal, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { holds, mustRun, type StepHandler } from '../context/step-handler.js';
import type { RenderedSelinux } from '../model/rendered.js';
import { type SelinuxChanges, type SelinuxSettings, selinuxChanges, typesOf } from './selinux-settings.js';

/** Each change compiles the whole policy. */
const options = { timeoutMs: 15 * 60_000, environment: { LC_ALL: 'C.UTF-8' } };
const noSemanage = coded(
  'detail',
  { detail: 'it is in the package policycoreutils-python-utils' },
  coded('program-missing', { program: 'semanage' }),
);

/** SELinux booleans are on, also after a reboot, and TCP ports have a type that the service may listen on. */
export const selinuxHandler: StepHandler<RenderedSelinux, SelinuxChanges> = {
  async check(step, { ask }) {
    const settings = await readSettings(ask);
    if (settings === undefined) return { holds: false, difference: noSemanage.message };
    const difference = describe(step, selinuxChanges(step, settings));
    return difference === '' ? holds : { holds: false, difference };
  },

  prepareUndo: (step, { ask }) => changesOf(step, ask),

  async apply(step, { ask, run }) {
    const changes = await changesOf(step, ask);
    const on = changes.booleans.map(({ name }) => `${name}=on`);
    if (on.length > 0) await mustRun(run, ['setsebool', '-P', ...on], options);
    for (const { port, isDefined } of changes.ports)
      await changePort(port, [isDefined ? '--modify' : '--add', `--type=${step.portTypes[0]}`], run);
    return describe(step, changes);
  },

  async undo({ booleans, ports }, { ask, run }) {
    const local = (await readSettings(ask))?.localPorts ?? [];
    for (const { port } of ports) {
      if (typesOf(port, local).length > 0) await changePort(port, ['--delete'], run);
    }
    if (booleans.length > 0) {
      await mustRun(
        run,
        ['setsebool', '-P', ...booleans.map(({ name, saved }) => `${name}=${saved}`)],
        options,
      );
      await mustRun(run, ['setsebool', ...booleans.map(({ name, now }) => `${name}=${now}`)], options);
    }
    return 'SELinux settings restored';
  },
};

function describe({ portTypes }: RenderedSelinux, { booleans, ports }: SelinuxChanges): string {
  return [
    ...booleans.map(({ name }) => `SELinux boolean ${name} -> on`),
    ...ports.map(({ port }) => `SELinux type of port ${port} -> ${portTypes[0]}`),
  ].join(', ');
}

async function changesOf(step: RenderedSelinux, ask: RunCommand): Promise<SelinuxChanges> {
  const settings = await readSettings(ask);
  if (settings === undefined) throw new StepError(noSemanage);
  return selinuxChanges(step, settings);
}

async function changePort(port: number, words: readonly string[], run: RunCommand): Promise<void> {
  await mustRun(run, ['semanage', 'port', ...words, '--proto=tcp', String(port)], options);
}

let remembered: { readonly status: string; readonly settings: SelinuxSettings } | undefined;

/** Undefined without semanage. That is slow, so it only runs if the kernel's count of policy changes is new. */
async function readSettings(ask: RunCommand): Promise<SelinuxSettings | undefined> {
  const status = isReal(ask) ? await readFile('/sys/fs/selinux/status', 'hex').catch(() => '') : '';
  if (status !== '' && remembered?.status === status) return remembered.settings;
  if ((await ask(['sh', '-c', 'command -v semanage'], options)).code !== 0) return undefined;
  const list = async (...words: string[]): Promise<string[]> => {
    const lines: string[] = [];
    await mustRun(ask, ['semanage', ...words, '--list'], { ...options, onLine: (line) => lines.push(line) });
    return lines;
  };
  const settings = {
    booleans: await list('boolean'),
    ports: await list('port'),
    localPorts: await list('port', '--locallist'),
  };
  remembered = { status, settings };
  return settings;
}
