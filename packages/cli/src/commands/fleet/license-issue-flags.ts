import { ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import type { LicenseRequest } from '../../tasks/license/request.js';
import { positiveIntegerOf } from '../../terminal/output/arguments.js';

type Limits = NonNullable<LicenseRequest['limits']>;

/**
 * Flags of `shoal license issue`. A request file can contain the same settings under the same names, except
 * `--feature`.
 */
export interface IssueFlags extends Omit<LicenseRequest, 'limits'>, Omit<Limits, 'features'> {
  readonly feature?: readonly string[];
  readonly key: string;
  readonly request?: string;
  readonly trust?: string;
  readonly out?: string;
}

function countOrUnlimited(flag: string): (text: string) => number | 'unlimited' {
  const count = positiveIntegerOf(flag);
  return (text) => (text === 'unlimited' ? text : count(text));
}

function collected(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}

function serviceLimit(text: string, before: Readonly<Record<string, number>> = {}): Record<string, number> {
  const [, name, amount = ''] = /^([A-Za-z][A-Za-z0-9]*)=(.*)$/.exec(text) ?? [];
  const expected = (what: string) =>
    new ShoalError('argument-invalid', `--service ${text}: expected ${what}`);
  if (name === undefined) {
    throw expected('NAME=NUMBER with a name of letters and digits, e.g. requestsPerSecond=5000');
  }
  if (!/^[0-9.]+$/.test(amount) || !(Number(amount) > 0)) {
    throw expected(`a number greater than 0, e.g. ${name}=5000`);
  }
  return { ...before, [name]: Number(amount) };
}

function dayList(text: string): readonly number[] {
  const dayOf = positiveIntegerOf('--warn-days');
  return text.split(',').map((day) => dayOf(day.trim()));
}

/** Adds the flags of `shoal license issue`. */
export function addIssueFlags(command: Command): Command {
  return command
    .requiredOption('--key <file>', 'Sign with this private key (PEM or JWK)')
    .option('--request <file>', 'Read the license request from this YAML file; flags override it')
    .option('--trust <file>', 'Require the key to be in this trust list, which also names the vendor')
    .option('--out <file>', 'Write the license to this file instead of standard output')
    .option('--vendor <name>', "The vendor's name, as in the trust list")
    .option('--customer <name>', "The customer's name")
    .option('--cluster <id>', 'The id of the cluster that may use it (see shoal status), or "any"')
    .option('--tier <name>', 'The tier: free, e-commerce, premium, enterprise, or your own name')
    .option(
      '--sites <count>',
      'The maximum number of locations, or "unlimited" (default: as in the tier)',
      countOrUnlimited('--sites'),
    )
    .option(
      '--nodes <count>',
      'The maximum number of nodes, or "unlimited" (default: as in the tier)',
      countOrUnlimited('--nodes'),
    )
    .option('--feature <name>', 'Include a feature, or "*" for all; can be repeated', collected)
    .option(
      '--service <name=number>',
      'Set a limit that applies to each service, such as requestsPerSecond=5000; can be repeated',
      serviceLimit,
    )
    .option(
      '--not-before <time>',
      'The start, e.g. 2027-03-01 (midnight UTC) or 2027-03-01T12:00:00Z (default: now)',
    )
    .option('--expires <time>', 'The end, in the same format')
    .option('--valid-for <duration>', 'Instead of --expires: the time from start to end, e.g. 365d')
    .option('--grace <duration>', 'How long the license stays in force after it expires (default: 14d)')
    .option(
      '--lease <duration>',
      "How long nodes keep the license's limits without the controller (default: 7d)",
    )
    .option(
      '--warn-days <days>',
      'Warn this many days before the license expires (default: 30,15,7,1)',
      dayList,
    )
    .option('--id <id>', "The license's id (default: random)");
}

/** The request that the flags describe. */
export function requestOfFlags(flags: IssueFlags): LicenseRequest {
  const { key, request, trust, out, sites, nodes, feature: features, service, ...rest } = flags;
  const limits = Object.entries({ sites, nodes, features, service }).filter(
    ([, value]) => value !== undefined,
  );
  return { ...rest, limits: Object.fromEntries(limits) };
}
