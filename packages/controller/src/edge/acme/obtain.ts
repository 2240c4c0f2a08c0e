import { messageOf, ShoalError } from '@shoal/common';
import type { ChallengeAnswers } from '../../fleet/certificate-delivery/certificate-delivery.js';
import type { Accounts, Registration } from './accounts.js';
import type { CaConnection } from './ca-connection.js';
import { foreignText, invalidAnswer } from './ca-error.js';
import { checkIssued, type Issued } from './check-issued.js';
import { dnsSolver } from './dns-solver.js';
import { httpSolver } from './http-solver.js';
import { findProvider, type OrderSettings } from './order-settings.js';
import { runOrder } from './run-order.js';
import { clockWarning } from './schedule.js';
import type { DnsProvider } from './settings.js';

/** An order or a renewal. */
export interface Job {
  readonly name: string;
  readonly settings: OrderSettings;
  readonly registration: Registration;
  /** Who asked for it. */
  readonly by: string;
  /** The ID of the certificate that is renewed. */
  readonly replaces?: string | undefined;
}

/** What a job needs. */
export interface JobDeps {
  readonly accounts: Accounts;
  readonly connection: CaConnection;
  readonly dnsProviders: readonly DnsProvider[];
  /** Makes the balancers answer for the job's hosts. */
  readonly announce: () => Promise<ChallengeAnswers>;
  readonly report: (text: string) => void;
  readonly signal: AbortSignal;
  readonly now: () => number;
}

/** Gets a certificate and checks it. Chain and key are PEM. */
export async function obtain(
  { settings, registration, replaces }: Job,
  { accounts, connection, dnsProviders, announce, report, signal, now }: JobDeps,
): Promise<{ chain: string; key: string; issued: Issued }> {
  const provider =
    settings.dnsProvider === undefined ? undefined : findProvider(settings.dnsProvider, dnsProviders);
  report(`Contacting the CA at ${connection.host}`);
  const ca = { url: settings.directory, directory: await connection.directory(), connection };
  const clock = clockWarning(connection.clockAheadMs);
  if (clock !== undefined) report(`Warning: ${clock}. Renewals follow the CA's clock`);
  const received = await accounts
    .withClient(ca, registration, async (client) => {
      const solver = provider ? dnsSolver(provider, signal, report) : httpSolver(await announce(), report);
      return runOrder({ settings, ca, client, solver, replaces, signal, report });
    })
    .catch(blameAnswer);
  const checked = await checkIssued(received, settings.hosts, now() - connection.clockAheadMs);
  return { ...checked, key: received.key };
}

/** Answers aren't checked in depth, so a missing field is a plain error. */
function blameAnswer(error: unknown): never {
  throw ShoalError.is(error) ? error : invalidAnswer(foreignText(messageOf(error)));
}
