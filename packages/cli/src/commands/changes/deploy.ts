import { type OperationInput, ShoalError, shortUpload } from '@shoal/common';
import type { Command } from 'commander';
import { type LocateWarnings, withSpec } from '../../tasks/blueprint/with-spec.js';
import type { Selection } from '../../tasks/uploads/list-folder.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { warningText } from '../../terminal/output/text.js';
import { baseOf } from './change-spec.js';
import { refuseIfFollowingGit } from './followed-git.js';
import { type ApplyFlags, applySpec, showPlan, withApplyOptions } from './spec.js';
import { upload, withRelease, withUploadArguments } from './upload.js';

interface DeployFlags extends ApplyFlags, Selection {
  readonly spec?: string;
  readonly plan?: boolean;
  readonly pauseGit?: boolean;
}

async function checkGit(context: CommandContext, service: string, flags: DeployFlags): Promise<void> {
  if (flags.plan || flags.pauseGit) return;
  const hint = `Run "shoal upload add ${service} PATH", and commit its output as services.${service}.params.upload. To deploy anyway, add --pause-git.`;
  await context.withClient((client) => refuseIfFollowingGit(client, 'a deploy', hint));
}

async function deployRelease(
  context: CommandContext,
  service: string,
  path: string,
  flags: DeployFlags,
): Promise<void> {
  if (flags.env !== undefined && flags.spec === undefined)
    throw new ShoalError('argument-invalid', '--env needs --spec with a folder');
  await checkGit(context, service, flags);
  await withRelease(context, { ...flags, service, path }, async (release) => {
    const reference = `${release.name}@sha256:${release.sha256}`;
    const uploads = { [service]: reference };
    const options = { reason: `deploys ${shortUpload(reference)}`, ...flags };
    const deploy = { service, withSpec: flags.spec !== undefined };
    const current = () => context.withClient((client) => client.call('spec.edit', { edits: [] }));
    const run = async (input: OperationInput<'spec.preview'>, located?: LocateWarnings): Promise<void> => {
      if (flags.plan) return showPlan(context, { ...input, uploads, onNodes: false }, {}, located);
      // A mistake in the spec shows before a long upload.
      const planned = await context.withClient((client) => client.call('spec.plan', { ...input, uploads }));
      await upload(context, release);
      // Others may have changed the spec during the upload.
      const { spec, warnings, ...base } = await current();
      const isPlanned = base.basedOn === planned.basedOn && (deploy.withSpec || base.editOf === input.editOf);
      const details = { located, deploy, ...(isPlanned && { planned }) };
      if (deploy.withSpec) return applySpec(context, { ...input, uploads }, options, details);
      for (const warning of warnings) context.progress((paint) => `${warningText(warning, paint)}\n`);
      await applySpec(context, { spec, uploads, ...baseOf(base) }, options, details);
    };
    if (flags.spec !== undefined) return withSpec(context, flags.spec, flags.env, run);
    const { spec, editOf } = await current();
    await run({ spec, ...(editOf && { editOf }) });
  });
}

/** `shoal deploy`. */
export function addDeployCommand(program: Command): void {
  const command = withUploadArguments(program.command('deploy'))
    .description(
      'Upload a local build as the new release of a service, roll it out, and wait until the rollout ends. The exit codes are those of "shoal apply".',
    )
    .option(
      '--spec <file>',
      'Apply this spec file or folder together with the release. You need it if the service is new (default: the running spec)',
    )
    .option('--plan', 'Only show the plan, and upload nothing')
    .option(
      '--pause-git',
      'Deploy even though the cluster follows a Git branch. New commits then wait until you run "shoal git resume"',
    );
  withApplyOptions(command).action(action(deployRelease));
}
