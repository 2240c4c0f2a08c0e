import { basename, join } from 'node:path';
import {
  type ContainerSettings,
  containerIdentifier,
  containerName,
  imageReferenceExpected,
  type ListeningPort,
  type ManifestService,
  parseDuration,
  parseImageReference,
  plainAddress,
  sha256,
} from '@shoal/common';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import type { RenderedFile, RenderedStep, RenderedTaskRunner } from '../model/rendered.js';
import type { TemplateContext } from '../template/context.js';
import { invalid, secretsDirectory } from './container-settings.js';
import { containerTask, containerUnit, type MountedFile } from './container-unit.js';
import { keepVolumesStep } from './image-volumes.js';
import { imageStep } from './render-image.js';

/** A service with a container, in the terms of any other service. */
export interface RenderedContainer {
  /** The service's own steps and those of the container. */
  readonly steps: readonly RenderedStep[];
  readonly process: ProcessSpec;
  readonly published: readonly ListeningPort[];
  readonly taskRunner: RenderedTaskRunner;
}

/** Expands a container into steps, and puts them among the service's `own`. The last of those starts it. */
export function renderContainer(
  settings: ContainerSettings,
  own: readonly RenderedStep[],
  { images, tasks = [] }: Pick<ManifestService, 'images' | 'tasks'>,
  { service, facts }: Pick<TemplateContext, 'service' | 'facts'>,
  supplied: readonly RenderedFile[],
): RenderedContainer {
  const reference = parseImageReference(settings.image);
  if (reference === undefined)
    throw invalid(
      `container.image: expected ${imageReferenceExpected}, found ${JSON.stringify(settings.image)}`,
    );
  const image = imageStep(reference, settings.registry ?? {}, images);
  const unit = `${containerIdentifier(service.name)}.service`;
  const files = filesOf(settings, service.directory, supplied);
  const stopTimeoutMs = parseDuration(settings.stopTimeout ?? '30s');
  const variables = variablesFile(settings, service.directory);
  const plan = {
    service: service.name,
    settings,
    image: image.localName,
    files: files.map(({ mount }) => mount),
    variablesFile: variables?.path,
    stopTimeoutMs,
    facts,
  };
  const texts = { content: containerUnit(plan, 'whole'), essential: containerUnit(plan, 'essential') };
  const mounts = (settings.volumes ?? []).flatMap(({ hostPath }) => hostPath ?? []);
  const afterPackages = own.findLastIndex(({ type }) => type === 'package') + 1;
  const path = `/etc/systemd/system/${unit}`;
  const { reloadSignal } = settings;
  const former = [
    ...(reloadSignal ? [containerUnit(plan, 'former')] : []),
    ...(settings.network === 'bridge' ? [texts.content.replace(/ +--mac-address=.*\n/, '')] : []),
  ];
  const unitFile: RenderedFile = {
    type: 'file',
    id: 'container.unit',
    path,
    ...texts,
    ...(former.length > 0 && { former }),
    mode: 0o644,
    mounts,
    notify: 'restart',
  };
  const inputs = [...files.map(({ step }) => step), ...(variables === undefined ? [] : [variables])];
  return {
    taskRunner: { before: unitFile.id, settings: (task) => containerTask(plan, task) },
    steps: [
      ...own.slice(0, afterPackages),
      image,
      keepVolumesStep(service.name, settings.volumes ?? []),
      ...own.slice(afterPackages, -1),
      // A rollback restores the unit last, so systemd can't restart the old one with the new files. But a migration
      // needs the new files, and a power cut during it must not start the new image.
      ...(tasks.some(({ version }) => version) ? [...inputs, unitFile] : [unitFile, ...inputs]),
      { type: 'unit', id: 'container.enable', unit, enabled: true },
      ...own.slice(-1),
    ],
    process: {
      service: service.name,
      directory: service.directory,
      unit,
      container: containerName(service.name),
      environment: {},
      ...(reloadSignal === undefined ? {} : { reloadSignal }),
      stopSignal: 'SIGTERM',
      stopTimeoutMs,
    },
    published: (settings.ports ?? []).map(({ port, protocol = 'tcp', address = '' }) => ({
      name: 'published',
      protocol,
      port,
      address: plainAddress(address),
    })),
  };
}

/** For podman's `--env-file`, which takes each value as it is. Undefined without such variables. */
function variablesFile(
  { secretEnvironment = {} }: ContainerSettings,
  directory: string,
): RenderedFile | undefined {
  const content = Object.entries(secretEnvironment)
    .map(([name, value]) => `${name}=${value}\n`)
    .sort()
    .join('');
  const path = join(directory, 'environment');
  return content === ''
    ? undefined
    : { type: 'file', id: 'container.environment', path, content, mode: 0o600, notify: 'restart' };
}

/** Diffs never show mode 0600, and show 0640 only if the service has no secrets. */
function filesOf(
  { secrets = {}, files = {}, reloadSignal }: ContainerSettings,
  directory: string,
  supplied: readonly RenderedFile[],
): { readonly mount: MountedFile; readonly step: RenderedFile }[] {
  const all = [
    ...Object.entries(secrets).map(([name, text]) => ({
      name: `secret.${name}`,
      path: `${secretsDirectory}/${name}`,
      text,
      mode: 0o600,
    })),
    ...Object.entries(files).map(([path, text]) => ({
      name: `file.${basename(path)
        .replace(/[^\w.-]/g, '_')
        .slice(0, 40)}.${sha256(path).slice(0, 8)}`,
      path,
      text,
      mode: 0o640,
    })),
  ];
  const notify = reloadSignal === undefined ? 'restart' : 'reload';
  return all
    .sort((a, b) => (a.path < b.path ? -1 : 1))
    .map(({ name, path, text, mode }) => {
      const source = join(directory, name);
      // References to certificates and signing keys render to paths on the host.
      const content = supplied.find((file) => file.path === text)?.content ?? text;
      return {
        mount: { source, path },
        step: { type: 'file', id: `container.${name}`, path: source, content, mode, notify },
      };
    });
}
