import { capitalized, counted, errorStatus } from '@shoal/common';
import type { Command } from 'commander';
import { supportBundle } from '../../tasks/doctor/bundle.js';
import type { Check, Examination } from '../../tasks/doctor/check.js';
import { examine, installedTargets } from '../../tasks/doctor/examine.js';
import { writeNewFile } from '../../tasks/license/files.js';
import { type CommandContext, contextOf, type GlobalFlags } from '../../terminal/context.js';
import { type Palette, printable } from '../../terminal/output/text.js';

interface DoctorFlags extends GlobalFlags {
  readonly agent?: string;
  readonly controller?: string;
  readonly bundle?: string;
  readonly strict?: boolean;
}

/** The output of `shoal doctor --json`. */
export interface DoctorReport {
  readonly problems: number;
  readonly warnings: number;
  readonly checks: readonly (Check & Pick<Examination, 'scope'>)[];
}

function checkText({ status, topic, text, remedy }: Check, paint: Palette): string {
  const color = { ok: paint.good, skipped: paint.dim, warning: paint.warn, problem: paint.bad }[status];
  const lines = printable(remedy === null ? text : `${text}\n${capitalized(remedy)}`);
  return `  ${color(status.padEnd(9))}${topic.padEnd(15)}${lines.replaceAll('\n', `\n${' '.repeat(26)}`)}\n`;
}

function reportText({ checks, problems, warnings }: DoctorReport, paint: Palette): string {
  const sections = [...new Set(checks.map(({ scope }) => scope))].map((scope) => {
    const lines = checks.filter((check) => check.scope === scope).map((check) => checkText(check, paint));
    return `${paint.bold(capitalized(scope))}\n${lines.join('')}\n`;
  });
  return `${sections.join('')}${counted(problems, 'problem')}, ${counted(warnings, 'warning')}\n`;
}

async function doctor(context: CommandContext, flags: DoctorFlags): Promise<void> {
  const local = flags.agent === undefined && flags.controller === undefined ? installedTargets() : flags;
  const found = await examine({
    ...local,
    credentials: flags.credentials,
    context: flags.context,
  });
  const checks = found.flatMap(({ scope, checks: own }) => own.map((check) => ({ scope, ...check })));
  const problems = checks.filter(({ status }) => status === 'problem').length;
  const warnings = checks.filter(({ status }) => status === 'warning').length;
  context.show({ problems, warnings, checks }, (report) => reportText(report, context.paint));
  if (flags.bundle !== undefined) {
    await writeNewFile(flags.bundle, await supportBundle(found), 0o600, '--bundle');
    context.progress(
      () =>
        `Wrote ${flags.bundle}. Secrets were removed, but not names and addresses. Read it before you send it.\n`,
    );
  }
  if (problems > 0 || (flags.strict === true && warnings > 0))
    process.exitCode = errorStatus.step_failed.exit;
}

/** `shoal doctor`. */
export function addDoctorCommand(program: Command): void {
  program
    .command('doctor')
    .description('Check this host and its cluster, and show how to fix each problem')
    .option(
      '--agent <file>',
      'Check the agent with this configuration file, instead of what is in /etc/shoal',
    )
    .option(
      '--controller <file>',
      'Check the controller with this configuration file, instead of what is in /etc/shoal',
    )
    .option(
      '--bundle <file>',
      'Also write a support bundle: results, settings and logs as JSON, without secrets',
    )
    .option('--strict', 'Exit with 7 for warnings too, not only for problems')
    .action((_flags: unknown, command: Command) => doctor(contextOf(command), command.optsWithGlobals()));
}
