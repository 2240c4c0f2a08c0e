import { mkdir, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  archivePath,
  coded,
  formatBytes,
  formatImageReference,
  type ImageArchive,
  isDiskFull,
  messageOf,
} from '@shoal/common';
import { StepError, TransientError } from '../../host/step-error.js';
import type { HostAccess } from '../context/host-access.js';
import type { StepContext } from '../context/step-handler.js';
import { statOf } from '../files/disk.js';
import type { RenderedImage } from '../model/rendered.js';
import { guardingDisks, noRoom, requireRoom } from './disk-guard.js';
import { withFetched } from './kept-images.js';
import { removeOrphanLayers } from './orphan-layers.js';
import {
  hasImage,
  type ImageStore,
  imageStore,
  ownArchitecture,
  PodmanError,
  podman,
  removeImage,
  requirePodman,
} from './podman.js';
import { pullFailure } from './pull-failure.js';
import { withRegistryFlags } from './registry-flags.js';

const pullMs = 2 * 60 * 60_000;

/** What one fetch works with. */
interface Fetch extends StepContext {
  /** The name in the spec, for messages. */
  readonly image: string;
  /** Holds the download of an archive until no retry is left. */
  readonly downloads: string;
  /** podman's temporary files. A podman that is stopped doesn't delete them. */
  readonly temporary: string;
  readonly store: ImageStore;
  /** An earlier agent was killed during this fetch. */
  readonly isResumed: boolean;
}

/** The controller's archive for this host; undefined if the image comes from a registry. Throws a StepError. */
export function archiveOf({ pin, reference }: RenderedImage): ImageArchive | undefined {
  if (pin?.archives === undefined) return undefined;
  const archive = pin.archives.find(({ architecture }) => architecture === ownArchitecture);
  if (archive !== undefined) return archive;
  const others = pin.archives.map(({ architecture }) => architecture).join(', ');
  throw new StepError(
    coded('image-architecture-missing', {
      image: formatImageReference(reference),
      found: others,
      expected: ownArchitecture,
    }),
  );
}

/** What `fetchImage` needs in its context, for the images of a service. */
export function imagesOf(
  service: string,
  directory: string,
  { state, clock }: Pick<HostAccess, 'state' | 'clock'>,
): NonNullable<StepContext['images']> {
  return {
    directory,
    keep: (name) =>
      state.update(({ images = [] }) => ({ images: withFetched(images, service, name, clock.now()) })),
  };
}

/** Gives podman the image under its local name. A failure leaves only a download that a retry can continue. */
export async function fetchImage(step: RenderedImage, context: StepContext): Promise<void> {
  const { ask, images, superseded } = context;
  if (images === undefined) throw new StepError("images can't be fetched outside of an attempt");
  const archive = archiveOf(step);
  await images.keep(step.localName);
  await requirePodman(ask);
  const source = archive?.id ?? remoteName(step);
  const temporary = join(images.directory, 'temporary');
  // Only a killed agent leaves this directory behind. What podman has of the image is then from that agent.
  const isResumed = (await statOf(temporary)) !== undefined;
  try {
    const isMissing = !(await hasImage(source, ask));
    if (isMissing) {
      await bring(step, {
        ...context,
        signal: AbortSignal.any([context.signal, ...(superseded ? [superseded] : [])]),
        image: formatImageReference(step.reference),
        downloads: images.directory,
        temporary,
        store: await imageStore(ask),
        isResumed,
      });
    }
    await adopt(step, source, { isNew: isMissing || isResumed, isNamed: archive === undefined }, context);
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

/** Pulls or loads the image. If that fails, it removes the layers that podman has stored. */
async function bring(step: RenderedImage, fetch: Fetch): Promise<void> {
  const { image, temporary, store, ask } = fetch;
  const archive = archiveOf(step);
  const empty = async () => {
    await rm(temporary, { recursive: true, force: true });
    await mkdir(temporary, { recursive: true, mode: 0o700 });
  };
  // Removing layers can break somebody else's pull, so it must not happen at each retry of an unreachable registry.
  let mayHaveLayers = fetch.isResumed;
  const output = (line: string) => {
    mayHaveLayers ||= line.startsWith('Copying blob');
    fetch.output(line);
  };
  await empty();
  try {
    await (archive === undefined ? pull(step, { ...fetch, output }) : load(archive, { ...fetch, output }));
  } catch (thrown) {
    if (mayHaveLayers) {
      await empty()
        .then(() => removeOrphanLayers(store, temporary, ask))
        .catch((error: unknown) => output(`incomplete layers were not removed: ${messageOf(error)}`));
    }
    if (thrown instanceof PodmanError) throw pullFailure(image, thrown.result);
    throw isDiskFull(thrown) ? noRoom(image, 'the disk is full') : thrown;
  }
}

/** By digest if there is one. podman refuses a name that also has a tag. */
function remoteName({ reference, pin }: RenderedImage): string {
  const { registry, repository } = reference;
  const digest = pin?.digest ?? reference.digest;
  return formatImageReference(digest === undefined ? reference : { registry, repository, digest });
}

/** podman only warns about another architecture. An image that was there before keeps its names. */
async function adopt(
  { localName, reference }: RenderedImage,
  source: string,
  { isNew, isNamed }: { readonly isNew: boolean; readonly isNamed: boolean },
  { ask }: StepContext,
): Promise<void> {
  const format = '{{.Id}} {{.Os}}/{{.Architecture}} {{len .RepoTags}}';
  const [id = '', platform, tags] = (
    await podman(['image', 'inspect', '--format', format, source], ask)
  ).split(' ');
  const fits = platform === `linux/${ownArchitecture}`;
  if (fits) await podman(['tag', id, localName], ask);
  // With a single name, removing that name later frees the space.
  if (isNew && isNamed) await podman(['untag', id, source], ask);
  if (fits) return;
  if (isNew && Number(tags) <= (source.includes('@') ? 0 : 1)) await removeImage(id, ask);
  throw new StepError(
    coded('image-platform-differs', {
      image: formatImageReference(reference),
      found: `${platform}`,
      expected: ownArchitecture,
    }),
  );
}

/**
 * Resolves with the image's id. It isn't journaled: after a crash, the next agent starts again instead of waiting
 * for a pull that nobody guards.
 */
async function podmanPull(args: readonly string[], fetch: Fetch, signal: AbortSignal): Promise<string> {
  const { ask, output: onLine, downloads: directory, temporary } = fetch;
  const options = { timeoutMs: pullMs, signal, onLine, directory, environment: { TMPDIR: temporary } };
  const id = await podman(['pull', ...args], ask, options);
  if (id === '') throw new TransientError(coded('image-pull-terminated', { image: fetch.image }));
  return `sha256:${id}`;
}

async function pull(step: RenderedImage, fetch: Fetch): Promise<void> {
  const { image, temporary, store } = fetch;
  await withRegistryFlags(step.reference.registry, step.registry, temporary, (flags) =>
    guardingDisks(image, [store.root, temporary], fetch, (signal) =>
      podmanPull([...flags, remoteName(step)], fetch, signal),
    ),
  );
}

async function load(archive: ImageArchive, fetch: Fetch): Promise<void> {
  const { image, downloads, temporary, store, packages, output } = fetch;
  if (packages === undefined) throw new StepError(coded('image-needs-controller', { image }));
  const { bytes, unpackedBytes = bytes } = archive;
  const path = archivePath(downloads, archive.sha256);
  const had = (await statOf(path))?.size ?? 0;
  // podman first copies all layers to its temporary files.
  requireRoom(image, [
    [store.root, unpackedBytes],
    [temporary, bytes - had + unpackedBytes],
  ]);
  output(`downloading ${formatBytes(bytes - had)} from the controller`);
  try {
    await guardingDisks(image, [store.root, temporary], fetch, async (signal) => {
      await packages.downloadImage(image, archive, path, signal);
      // A relative path, because a colon in it would start a name.
      const id = await podmanPull([`docker-archive:${basename(path)}`], fetch, signal);
      if (id !== archive.id)
        throw new StepError(coded('image-id-differs', { image, found: id, expected: archive.id }));
    });
  } catch (thrown) {
    if (!StepError.of(thrown).transient && !fetch.signal.aborted) await rm(path, { force: true });
    throw thrown;
  }
  await rm(path, { force: true });
}
