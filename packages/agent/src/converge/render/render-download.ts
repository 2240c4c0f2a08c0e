import type { ArchiveStep, DownloadStep } from '@shoal/common';
import {
  defaultArchiveBytes,
  defaultArchiveEntries,
  defaultDownloadBytes,
  ShoalError,
  uploadChecksum,
} from '@shoal/common';
import type { RenderedArchive, RenderedDownload } from '../model/rendered.js';
import type { Renderer } from '../template/renderer.js';
import {
  absolutePath,
  checksum,
  common,
  httpUrl,
  ownership,
  parseMode,
  relativePath,
} from '../template/values.js';

/** Renders a download step, and makes its file available to later templates and archive steps. */
export async function renderDownload(step: DownloadStep, renderer: Renderer): Promise<RenderedDownload> {
  const path = absolutePath(await renderer.text(step.path, `${step.id}.path`));
  const upload = await renderer.text(step.upload ?? '', `${step.id}.upload`);
  const sha256 = checksum(
    upload === ''
      ? await renderer.text(step.sha256 ?? '', `${step.id}.sha256`)
      : (uploadChecksum(upload) ?? ''),
  );
  const headers = (await renderer.text(step.headers ?? '', `${step.id}.headers`)).trim();
  renderer.defineDownload(step.id, path, sha256);
  return {
    type: 'download',
    ...common(step),
    url: upload === '' ? httpUrl(await renderer.text(step.url ?? '', `${step.id}.url`)) : '',
    ...(upload !== '' && { upload }),
    ...(headers !== '' && { headers: Object.fromEntries(headers.split(/[\r\n]+/).map(parseHeader)) }),
    sha256,
    path,
    mode: parseMode(step.mode ?? '0644'),
    ...ownership(step),
    maxBytes: step.maxBytes ?? defaultDownloadBytes,
    notify: step.notify ?? null,
  };
}

function parseHeader(line: string): [string, string] {
  const [, name, value = ''] = /^([\w-]+):([\t -~]*)$/.exec(line) ?? [];
  if (name !== undefined) return [name.toLowerCase(), value.trim()];
  // The line may be secret, so it isn't repeated.
  throw new ShoalError(
    'rendered-header-invalid',
    'expected each header as "Name: value", in one line of ASCII',
  );
}

/** Renders an archive step. */
export async function renderArchive(step: ArchiveStep, renderer: Renderer): Promise<RenderedArchive> {
  const { id, creates, strip = 0 } = step;
  const source = absolutePath(await renderer.text(step.source, `${id}.source`));
  const format = formatOf(source);
  if (format === 'zip' && strip > 0)
    throw new ShoalError('rendered-strip-unsupported', '"strip" is not supported for zip archives');
  return {
    type: 'archive',
    ...common(step),
    source,
    format,
    sha256: renderer.checksumOf(source),
    path: absolutePath(await renderer.text(step.path, `${id}.path`)),
    strip,
    ...(creates === undefined
      ? {}
      : { creates: relativePath(await renderer.text(creates, `${id}.creates`)) }),
    ...ownership(step),
    maxBytes: step.maxBytes ?? defaultArchiveBytes,
    ...(step.normalize && { normalize: true }),
    ...(step.keepPrivate && { keepPrivate: true }),
    maxEntries: step.maxEntries ?? defaultArchiveEntries,
    notify: step.notify ?? null,
  };
}

function formatOf(source: string): RenderedArchive['format'] {
  if (/\.(tar|tar\.gz|tgz)$/.test(source)) return 'tar';
  if (source.endsWith('.zip')) return 'zip';
  const found = JSON.stringify(source);
  throw new ShoalError(
    'rendered-archive-name-invalid',
    `expected an archive named .tar, .tar.gz, .tgz or .zip, found ${found}`,
  );
}
