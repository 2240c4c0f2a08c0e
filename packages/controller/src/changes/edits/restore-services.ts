import { isDeepStrictEqual } from 'node:util';
import {
  type BlueprintSet,
  loadYaml,
  parseSpecAsync,
  parseSpecYaml,
  type Spec,
  setInSpecYaml,
  type ValueEdit,
  withEdits,
} from '@shoal/common';
import { servicesBySecret } from '../../records/manifests/changed-secrets.js';
import { settingsKeys, settingsUnit } from '../../records/manifests/cluster-settings.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { copyEdit } from './merge-edit.js';
import { keepBlueprints, keepImages, keepSecrets, type Subset, withExtenders } from './subset.js';

/** A revision, with the names that its nodes have now. */
export interface Snapshot {
  readonly revision: number;
  readonly text: string;
  readonly file: string;
  readonly content: RevisionContent;
}

/** A spec in which some services are as they were. */
export interface RestoredSpec {
  readonly text: string;
  readonly file: string;
  /** With the nodes that the restored services had. */
  readonly placement: RevisionContent['placement'];
  /** As written, with its images. */
  readonly content: RevisionContent;
  readonly subset: Subset;
  readonly warnings: readonly string[];
}

/** By service, or `settingsUnit`. */
type Sources = ReadonlyMap<string, Snapshot>;

const servicesIn = (sources: Sources): string[] =>
  [...sources.keys()].filter((name) => name !== settingsUnit);

/** The edits that give a spec these services as their snapshots have them. */
export async function restoreEdits(spec: Spec, sources: Sources): Promise<ValueEdit[]> {
  const edits: ValueEdit[] = [];
  for (const source of new Set(sources.values())) {
    const written = (await parseSpecYaml(source.text, source.file)).value as Spec;
    const { services, signingKeys = {} } = written;
    if (sources.get(settingsUnit) === source)
      edits.push(...settingsKeys.map((key) => copyEdit([], key, written)));
    for (const name of servicesIn(sources).filter((one) => sources.get(one) === source)) {
      const uses = (key: string) => JSON.stringify(services[name])?.includes(`"signingKey":"${key}"`);
      const keys = Object.keys(signingKeys).filter((key) => uses(key) && !spec.signingKeys?.[key]);
      const affected = Object.hasOwn(services, name) ? [name] : withExtenders([name], spec);
      edits.push(
        ...affected.map((one) => copyEdit(['services'], one, services)),
        ...keys.map((key) => copyEdit(['signingKeys'], key, signingKeys)),
      );
      // These say how to release, and aren't part of a release.
      const today = spec.services[name];
      if (today && Object.hasOwn(services, name)) edits.push(copyEdit(['services', name], 'rollout', today));
    }
  }
  return edits;
}

/** The edited text. If anchors are in the way, it is written anew, because they must not prevent a rollback. */
export async function forceEdits(
  text: string,
  file: string,
  edits: readonly ValueEdit[],
): Promise<{ text: string; value: unknown; isRewritten: boolean }> {
  const edited = await setInSpecYaml(text, edits);
  if (edited) return { ...edited, isRewritten: false };
  const value = withEdits((await parseSpecYaml(text, file)).value, edits);
  return { text: loadYaml().stringify(value), value, isRewritten: true };
}

/** What these services had in their revisions. */
function versionsIn(sources: Sources) {
  const blueprints = new Map<string, BlueprintSet>();
  const secrets: Record<string, string> = {};
  const images: [string, NonNullable<RevisionContent['images']>[string]][] = [];
  for (const [name, { content }] of sources) {
    const service = Object.hasOwn(content.spec.services, name) ? content.spec.services[name] : undefined;
    if (service === undefined) continue;
    blueprints.set(service.blueprint, content.blueprints);
    for (const secret of servicesBySecret({ ...content.spec, services: { [name]: service } }).keys())
      if (content.secrets[secret]) secrets[secret] = content.secrets[secret];
    images.push(...Object.entries(content.images ?? {}).filter(([owner]) => owner === name));
  }
  return { blueprints, secrets, images: Object.fromEntries(images) };
}

/**
 * `current`, with each service in `sources` as it is in its revision, or removed if it isn't there. What it shares with
 * other services stays current, unless those are `idle`.
 * @throws ShoalError `spec-invalid` if a service extends one that is gone
 */
export async function restoreServices(
  current: Snapshot,
  sources: Sources,
  idle: readonly string[] = [],
): Promise<RestoredSpec> {
  const { revision, file, content: base } = current;
  const edited = await forceEdits(current.text, file, await restoreEdits(base.spec, sources));
  // If nothing else has changed since, the spec gets its old text back, so that its author's file matches it again.
  const [source] = sources.values();
  const isAsBefore =
    source && isDeepStrictEqual(edited.value, (await parseSpecYaml(source.text, file)).value);
  const { text, isRewritten } = isAsBefore ? { text: source.text, isRewritten: false } : edited;
  const spec = await parseSpecAsync(text, file);
  const subset = { services: withExtenders(servicesIn(sources), spec), revision, base };
  const free = { ...subset, services: [...subset.services, ...idle] };
  const old = versionsIn(sources);
  const blueprints = keepBlueprints(free, {
    get: (name) => (old.blueprints.get(name) ?? base.blueprints).get(name),
    list: () => base.blueprints.list(),
  });
  const unused = Object.assign({}, ...[...sources.values()].map(({ content }) => content.secrets));
  const versions = { ...unused, ...base.secrets, ...old.secrets };
  const secrets = keepSecrets(free, { spec, blueprints, secrets: versions }, () => true);
  const others = Object.entries(base.images ?? {}).filter(([name]) => !sources.has(name));
  const images = keepImages(subset, spec, { ...Object.fromEntries(others), ...old.images });
  const shared = Object.keys(old.secrets).filter((name) => secrets[name] !== old.secrets[name]);
  const warnings = [
    ...shared.map((name) => `The secret ${name} keeps its current value, because other services use it too`),
    ...(isRewritten ? ['YAML anchors are in the way, so the spec is rewritten without its comments'] : []),
  ];
  const placed = Object.entries(spec.services)
    .filter(([, { count }]) => count !== undefined)
    .map(([name]) => [name, (sources.get(name)?.content ?? base).placement?.[name] ?? []]);
  const placement = placed.length === 0 ? undefined : Object.fromEntries(placed);
  return {
    text,
    file,
    placement,
    content: { spec, blueprints, secrets, ...(images && { images }) },
    subset,
    warnings,
  };
}
