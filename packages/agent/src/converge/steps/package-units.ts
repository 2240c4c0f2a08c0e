import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readIfExists, writeFileAtomic } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { mustRun, type StepContext, type StepHandler } from '../context/step-handler.js';
import type { RenderedPackage } from '../model/rendered.js';
import type { DnfUndo } from './dnf-package.js';
import type { PackageUndo } from './package.js';

/** What undoing a package step needs, with apt or dnf. */
export type AnyPackageUndo = (PackageUndo | DnfUndo) & {
  /** The host's enabled units before the installation. Only with `startUnits: false`. */
  readonly enabledUnits?: readonly string[];
};

type PackageHandler = StepHandler<RenderedPackage, AnyPackageUndo>;

/** A unit may take 90 s to stop. */
const timeoutMs = 120_000;

/**
 * Adds `startUnits: false` to a handler: the services and sockets of new packages are stopped and disabled. A preset
 * wouldn't do: the names are unknown before the installation, and `invoke-rc.d` starts a service in spite of it.
 */
export function withUnitControl(installer: PackageHandler): PackageHandler {
  return {
    ...installer,

    async check(step, context) {
      const installed = await installer.check(step, context);
      if (!installed.holds || step.startUnits !== false || !existsSync(pendingFile(step, context)))
        return installed;
      return { holds: false, difference: `package ${step.name}: disable its units` };
    },

    async prepareUndo(step, context) {
      const undo = await installer.prepareUndo(step, context);
      if (step.startUnits !== false || undo.added.length === 0) return undo;
      const installation = { ...undo, enabledUnits: await unitFiles('enabled', context.ask) };
      await writeFileAtomic(pendingFile(step, context), JSON.stringify(installation));
      return installation;
    },

    async apply(step, context) {
      const pending = step.startUnits === false && (await readIfExists(pendingFile(step, context)));
      if (!pending) return installer.apply(step, context);
      const installation = JSON.parse(pending) as AnyPackageUndo;
      const done = await installer.apply(step, context).catch(async (thrown: unknown) => {
        // A package that is half installed may outlast the rollback.
        await disableUnits(installation, context).catch(() => {});
        throw thrown;
      });
      const units = await disableUnits(installation, context);
      await rm(pendingFile(step, context));
      return units.length === 0 ? done : `${done}; stopped and disabled ${units.join(', ')}`;
    },

    async undo(undo, context) {
      if (undo.enabledUnits === undefined || 'manager' in undo || undo.before !== null)
        return installer.undo(undo, context);
      const units = await newUnits(undo, context.ask);
      const done = await installer.undo(undo, context);
      // Debian remembers that a removed package's unit was disabled, and the next installation wouldn't start it.
      const options = { timeoutMs, environment: { DPKG_MAINTSCRIPT_PACKAGE: undo.name } };
      for (const unit of units) {
        await context.run(['deb-systemd-helper', 'purge', unit], options);
        await context.run(['update-rc.d', '-f', unit.replace(/\.service$/, ''), 'remove'], options);
      }
      return done;
    },
  };
}

/** Exists until the units are disabled, so that an agent that resumes the attempt doesn't take the step for done. */
function pendingFile({ id }: RenderedPackage, { directory, service }: StepContext): string {
  return join(directory, `${service.name}.${id}.units`);
}

async function disableUnits(installation: AnyPackageUndo, { ask, run }: StepContext): Promise<string[]> {
  const brought = await newUnits(installation, ask);
  if (brought.length === 0) return [];
  // Not aliases, and not static units, which only run when something needs them.
  const switchable = await unitFiles('enabled,disabled,generated,indirect', ask);
  const units = brought.filter((unit) => switchable.includes(unit));
  if (units.length === 0) return [];
  for (const verb of ['disable', 'stop'])
    await mustRun(run, ['systemctl', verb, '--', ...units], { timeoutMs });
  // One whose port was taken has failed.
  await ask(['systemctl', 'reset-failed', '--', ...units], { timeoutMs });
  return units;
}

/** The services, sockets and init scripts of the added packages, except those that were enabled before. */
async function newUnits(installation: AnyPackageUndo, ask: RunCommand): Promise<string[]> {
  const list = 'manager' in installation ? ['rpm', '--query', '--list'] : ['dpkg-query', '--listfiles'];
  const units = new Set<string>();
  const onLine = (path: string): void => {
    const [, unit] = /\/systemd\/system\/([^/@]+\.(?:service|socket))$/.exec(path) ?? [];
    const [, script] = /^\/etc\/(?:rc\.d\/)?init\.d\/([^/]+?)(?:\.sh)?$/.exec(path) ?? [];
    if (unit ?? script) units.add(unit ?? `${script}.service`);
  };
  // It fails if one of them isn't installed, but still lists the others.
  await ask([...list, ...installation.added], { timeoutMs, onLine });
  return [...units].filter((unit) => !installation.enabledUnits?.includes(unit));
}

async function unitFiles(states: string, ask: RunCommand): Promise<string[]> {
  const units: string[] = [];
  const command = ['systemctl', 'list-unit-files', '--full', '--no-legend', `--state=${states}`];
  await mustRun(ask, command, { timeoutMs, onLine: (line) => units.push(line.split(' ')[0] ?? '') });
  return units;
}
