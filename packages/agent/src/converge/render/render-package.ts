import { type PackageStep, packagePattern, ShoalError } from '@shoal/common';
import type { RenderedPackage, RenderedStep } from '../model/rendered.js';
import type { Renderer } from '../template/renderer.js';
import { common, nameMatching } from '../template/values.js';

/**
 * Renders a package step. An empty version means none. The version is checked again, because it becomes an
 * argument of apt or dnf.
 */
export async function renderPackage(step: PackageStep, renderer: Renderer): Promise<RenderedPackage> {
  const { id } = step;
  const name = nameMatching(packagePattern, "a package's name", await renderer.text(step.name, `${id}.name`));
  const manager = step.manager ?? ((await renderer.holds("facts.osFamily == 'redhat'")) ? 'dnf' : 'apt');
  if (!['apt', 'dnf', 'yum'].includes(manager)) {
    const message = `unknown package manager "${manager}". Upgrade the agent`;
    throw new ShoalError('rendered-package-manager-unsupported', message);
  }
  const minVersion = await renderer.text(step.minVersion ?? '', `${id}.minVersion`);
  if (!/^(\d+(\.\d+)*)?$/.test(minVersion)) {
    const message = `expected numbers and dots as minVersion, found ${JSON.stringify(minVersion)}`;
    throw new ShoalError('rendered-package-version-invalid', message);
  }
  const hint = (await renderer.text(step.hint ?? '', `${id}.hint`)).trim().replace(/\.$/, '');
  const startUnits = await renderer.text(String(step.startUnits ?? true), `${id}.startUnits`);
  const rendered: RenderedPackage = {
    type: 'package',
    ...common(step),
    name,
    ...(manager === 'apt' ? {} : { manager: 'dnf' }),
    ...(minVersion && { minVersion }),
    ...(step.belowVersion && { belowVersion: step.belowVersion }),
    ...(step.alternatives && { alternatives: step.alternatives }),
    ...(hint && { hint }),
    ...(startUnits === 'false' && { startUnits: false }),
  };
  const version = step.version === undefined ? '' : await renderer.text(step.version, `${id}.version`);
  if (version === '') return rendered;
  if (/^[0-9A-Za-z][0-9A-Za-z.+:~_^-]*$/.test(version)) return { ...rendered, version };
  const found = JSON.stringify(version);
  throw new ShoalError('rendered-package-version-invalid', `expected a package version, found ${found}`);
}

/** A step as it counts for a service's digest: what only matters for an installation doesn't change the service. */
export function withoutRequirements(step: RenderedStep): RenderedStep {
  if (step.type !== 'package') return step;
  const {
    minVersion: _minVersion,
    belowVersion: _belowVersion,
    alternatives: _alternatives,
    hint: _hint,
    startUnits: _startUnits,
    ...rest
  } = step;
  return rest;
}
