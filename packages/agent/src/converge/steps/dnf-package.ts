import { coded, listed } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { holds, type StepHandler } from '../context/step-handler.js';
import type { RenderedPackage } from '../model/rendered.js';
import { undoWaitMs } from './apt-lock.js';
import { dnf, erase, rpmVersion, simulate, waitForDnf } from './dnf.js';
import { isVersion } from './dnf-output.js';
import type { PackageVersion } from './keep-package.js';

/** What undoing a package step with dnf needs. */
export interface DnfUndo {
  readonly manager: 'dnf';
  readonly name: string;
  /** Packages that will be newly installed, including dependencies. */
  readonly added: readonly string[];
  /** The versions to restore; empty if the step's package is new. */
  readonly replaced: readonly PackageVersion[];
}

/** An rpm package is installed (dnf). */
export const dnfPackageHandler: StepHandler<RenderedPackage, DnfUndo> = {
  async check({ name, version }, { ask }) {
    const installed = await rpmVersion(name, ask);
    if (installed !== null && isVersion(installed, version ?? installed)) return holds;
    return {
      holds: false,
      difference: `package ${name}: ${installed ?? 'not installed'} -> ${version ?? 'newest'}`,
    };
  },

  ready: (_step, context) => waitForDnf(context),

  async prepareUndo(step, { ask }) {
    const [name, word] = [step.name, wordOf(step)];
    const { added, changed, removed } = await simulate(
      ['--refresh', 'install', word],
      `package ${word}`,
      ask,
    );
    if (removed.length > 0)
      throw new StepError(coded('package-removes-others', { name, others: listed(removed, 3) }));
    const replaced = changed.includes(name) ? await restorable(changed, ask) : [];
    if (changed.includes(name) && !replaced.some((old) => old.name === name)) {
      throw new StepError(coded('package-version-gone', { name, wanted: word }));
    }
    return { manager: 'dnf', name, added, replaced };
  },

  async apply(step, context) {
    const word = wordOf(step);
    await waitForDnf(context);
    await dnf(['install', word], `package ${word}`, context.run);
    return `package ${word} installed`;
  },

  async undo({ name, added, replaced }, context) {
    const older: string[] = [];
    for (const old of replaced) {
      if ((await rpmVersion(old.name, context.ask)) !== old.version) older.push(wordOf(old));
    }
    const present: string[] = [];
    for (const one of added) if ((await rpmVersion(one, context.ask)) !== null) present.push(one);
    if (older.length + present.length === 0) return `package ${name} was not changed`;
    await waitForDnf(context, undoWaitMs);
    if (older.length > 0) await dnf(['install', ...older], `package ${name}`, context.run);
    const kept = await erase(present, context.run);
    if (kept.includes(name)) return `package ${name} stays, because other packages need it`;
    return `package ${name} ${replaced.length === 0 ? 'removed' : 'restored'}`;
  },
};

function wordOf({ name, version }: Pick<RenderedPackage, 'name' | 'version'>): string {
  return version === undefined ? name : `${name}-${version}`;
}

/** The installed versions that can be installed again. Unlike dpkg, rpm can't pack installed files. */
async function restorable(names: readonly string[], ask: RunCommand): Promise<PackageVersion[]> {
  const installed: PackageVersion[] = [];
  for (const name of names) installed.push({ name, version: (await rpmVersion(name, ask)) ?? '' });
  const query = ['repoquery', '--queryformat=%{name}-%{evr}\\n', ...installed.map(wordOf)];
  const offered = await dnf(query, `package ${names[0]}`, ask);
  return installed.filter((one) => offered.includes(wordOf(one)));
}
