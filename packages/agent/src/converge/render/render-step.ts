import { type ExecStep, type ServiceStep, ShoalError, type Step, type UnitStep } from '@shoal/common';
import type { RenderedExec, RenderedServiceStep, RenderedStep, RenderedUnit } from '../model/rendered.js';
import type { Renderer } from '../template/renderer.js';
import { common, timeLimit, unitName } from '../template/values.js';
import { renderAdopted } from './render-adopted.js';
import { renderArchive, renderDownload } from './render-download.js';
import { renderDirectory, renderDropin, renderFile, renderLink } from './render-file.js';
import { renderGroup, renderHosts, renderSelinux, renderUser, renderWait } from './render-host.js';
import { renderPackage } from './render-package.js';

/** Renders a step whose condition is true. */
export async function renderStep(step: Step, renderer: Renderer, service: string): Promise<RenderedStep> {
  switch (step.type) {
    case 'adopted':
      return renderAdopted(step, renderer);
    case 'archive':
      return renderArchive(step, renderer);
    case 'directory':
      return renderDirectory(step, renderer);
    case 'download':
      return renderDownload(step, renderer);
    case 'dropin':
      return renderDropin(step, renderer);
    case 'exec':
      return renderExec(step, renderer);
    case 'file':
      return renderFile(step, renderer);
    case 'group':
      return renderGroup(step);
    case 'hosts':
      return renderHosts(step, renderer, service);
    case 'link':
      return renderLink(step, renderer);
    case 'package':
      return renderPackage(step, renderer);
    case 'selinux':
      return renderSelinux(step, renderer);
    case 'service':
      return renderServiceStep(step, renderer);
    case 'unit':
      return renderUnit(step, renderer);
    case 'user':
      return renderUser(step, renderer);
    case 'wait':
      return renderWait(step, renderer);
    default:
      throw unknownType(step);
  }
}

/** Only manifests from a newer controller contain one. */
function unknownType(step: never): ShoalError {
  const { type } = step as { readonly type: unknown };
  const named = JSON.stringify(type);
  return new ShoalError('rendered-step-type-unknown', `unknown step type ${named}. Upgrade the agent`);
}

async function renderUnit(step: UnitStep, renderer: Renderer): Promise<RenderedUnit> {
  return {
    type: 'unit',
    ...common(step),
    unit: unitName(await renderer.text(step.unit, `${step.id}.unit`)),
    ...(step.enabled === undefined ? {} : { enabled: step.enabled }),
    ...(step.state === undefined ? {} : { state: step.state }),
  };
}

async function renderExec(step: ExecStep, renderer: Renderer): Promise<RenderedExec> {
  const { id, check, undo, directory } = step;
  return {
    type: 'exec',
    id,
    command: await renderer.words(step.command, `${id}.command`),
    ...(check === undefined ? {} : { check: await renderer.words(check, `${id}.check`) }),
    ...(undo === undefined ? {} : { undo: await renderer.words(undo, `${id}.undo`) }),
    ...(directory === undefined ? {} : { directory: await renderer.text(directory, `${id}.directory`) }),
    environment: await renderer.record(step.environment ?? {}, `${id}.environment`),
    timeoutMs: timeLimit(step),
  };
}

async function renderServiceStep(step: ServiceStep, renderer: Renderer): Promise<RenderedServiceStep> {
  const { validate } = step;
  return {
    type: 'service',
    ...common(step),
    ...(validate === undefined ? {} : { validate: await renderer.words(validate, `${step.id}.validate`) }),
  };
}
