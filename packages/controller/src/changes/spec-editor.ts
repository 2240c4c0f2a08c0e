import {
  type EditedSpec,
  inlineYaml,
  listed,
  maxYamlDepth,
  meantOrKnown,
  type OperationInput,
  originalNameOf,
  ShoalError,
  type Spec,
  type SpecContent,
  setInSpecYaml,
  withInheritedDefaults,
} from '@shoal/common';
import type { Actor } from '../base/callers/actor.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { asWritten, type Manifests } from '../records/manifests/manifests.js';
import type { Revisions } from '../records/manifests/revisions.js';
import { unifiedDiff } from '../records/manifests/unified-diff.js';
import type { Commits } from './commits.js';
import { mergeEdit } from './edits/merge-edit.js';
import { renamedText } from './edits/renamed-text.js';
import type { Scopes } from './scopes/scopes.js';
import { noContent } from './scopes/spec-effect.js';
import type { SpecChecker } from './spec-checker.js';
import { checkSpecSize } from './spec-reader.js';

/**
 * Edits the text of the revision that runs or is being rolled out. It stores nothing.
 * @throws ShoalError `conflict` if `basedOn` isn't the newest revision, `invalid_input` like `withEdits`,
 * `failed_precondition` if anchors are in the way
 */
export async function editSpec(
  { edits, rename, basedOn, editOf, check, newSecrets }: OperationInput<'spec.edit'>,
  actor: Actor,
  parts: {
    readonly checker: Pick<SpecChecker, 'clusterName' | 'withPresentNames' | 'preview'>;
    readonly scopes: Pick<Scopes, 'hiddenNames'>;
    readonly commits: Pick<Commits, 'checkBase'>;
    readonly revisions: Pick<Revisions, 'record'>;
    readonly manifests: Pick<Manifests, 'content'>;
    readonly rollouts: Pick<Rollouts, 'versions'>;
  },
): Promise<EditedSpec> {
  const { checker, commits, revisions, rollouts, scopes } = parts;
  const { latest } = rollouts.versions;
  const wanted = rollouts.versions.spec;
  const base = editOf ?? wanted;
  await commits.checkBase(basedOn, latest);
  if (edits.some(({ path, value }) => isDeeper(value, maxYamlDepth - path.length)))
    throw new ShoalError('spec-edit-invalid', `A value is nested too deeply: at most ${maxYamlDepth} levels`);
  // Writing the values as YAML takes long, and makes them no shorter.
  checkSpecSize(JSON.stringify(edits.map(({ value }) => value)), 'cluster.yaml');
  const before =
    base === 0
      ? `cluster: ${inlineYaml(checker.clusterName)}\nservices: {}\n`
      : await checker.withPresentNames((await revisions.record(base)).spec, base);
  const content = base === 0 || !rename ? noContent : asWritten(await parts.manifests.content(base));
  const edited = await setInSpecYaml(rename ? await withRename(before, content, rename) : before, edits);
  if (edited === undefined) {
    const paths = listed(
      edits.map(({ path }) => path.join('.')),
      3,
    );
    throw new ShoalError('spec-edit-blocked', `YAML anchors or merge keys prevent changing only ${paths}`, {
      hint: ({ apply }) =>
        `Other parts of the spec share these values. Make the change in the text of the spec, and ${apply} it.`,
      actions: [
        {
          code: 'edit-spec',
          text: 'Edit the spec',
          command: 'shoal revision show > cluster.yaml',
          link: '/apply',
        },
      ],
    });
  }
  const text = { spec: edited.text, file: 'cluster.yaml' };
  checkSpecSize(text.spec, text.file);
  if (check && base !== wanted) {
    const current = await checker.withPresentNames((await revisions.record(wanted)).spec, wanted);
    // A form learns of a conflict while it can still merge it. Its mistakes are part of the preview.
    await mergeEdit({ original: before, edited: text.spec, current }, text.file).catch((thrown: unknown) => {
      if (ShoalError.from(thrown).code !== 'invalid_input') throw thrown;
    });
  }
  const attached = newSecrets && { actor, blueprints: [], secrets: new Map(), newSecrets };
  return {
    ...(check && (await checker.preview(text, base, await scopes.hiddenNames(actor), attached))),
    spec: edited.text,
    content: withInheritedDefaults(edited.value as Spec),
    diff: unifiedDiff(before, edited.text, `revision ${base}`, text.file),
    basedOn: latest,
    ...(base > 0 && { editOf: base }),
    warnings:
      wanted === latest
        ? []
        : [`Revision ${latest} didn't succeed, so this change is based on revision ${wanted}`],
  };
}

/** @throws ShoalError `service-unknown`, `service-exists`, `spec-edit-invalid`, `service-rename-blocked` */
async function withRename(
  text: string,
  content: SpecContent,
  { from, to }: Record<'from' | 'to', string>,
): Promise<string> {
  const names = Object.keys(content.spec.services);
  if (!names.includes(from))
    throw new ShoalError('service-unknown', `There is no service "${from}"${meantOrKnown(from, names)}`);
  if (names.includes(to))
    throw new ShoalError('service-exists', `Service ${to} already exists`, { hint: 'Choose another name.' });
  if (!/^[a-z][a-z0-9-]*$/.test(to))
    throw new ShoalError(
      'spec-edit-invalid',
      `Expected a name of a-z, 0-9 and '-' that starts with a letter, found "${to}"`,
    );
  const renamed = await renamedText({ spec: text, file: 'cluster.yaml' }, content, new Map([[from, to]]));
  if (!renamed.isRewritten) return renamed.text;
  throw new ShoalError('service-rename-blocked', `YAML anchors or merge keys prevent renaming ${from}`, {
    hint: ({ apply }) =>
      `Rename it in the text of the spec, give it "originalName: ${originalNameOf(content.spec, from)}", and ${apply} it.`,
  });
}

function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return levels <= 0 || Object.values(value).some((member) => isDeeper(member, levels - 1));
}
