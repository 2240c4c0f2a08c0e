import { setTimeout as delay } from 'node:timers/promises';
import { groupBy, messageOf, ShoalError } from '@shoal/common';
import { callHook, type TxtRecord } from './dns-hook.js';
import { createResolver, recordNameOf, waitUntilVisible } from './dns-lookup.js';
import type { Proof, Solver } from './run-order.js';
import type { DnsProvider } from './settings.js';

/** How long a controller that stops still removes records. */
const lastCleanupMs = 3000;
/** How long a CA may remember a record's earlier value. */
const cachedMs = 60_000;

/** A record, and what it proves. */
interface ProofRecord extends TxtRecord {
  readonly proof: Proof;
}

/** DNS-01. Records are removed afterwards, also after a failure. */
export function dnsSolver(
  provider: DnsProvider,
  signal: AbortSignal,
  report: (text: string) => void,
): Solver {
  const publish = async (records: readonly ProofRecord[], validate: Parameters<Solver['prove']>[1]) => {
    const added: TxtRecord[] = [];
    try {
      for (const { fqdn, value } of records) {
        // A hook that fails may have added it.
        added.push({ fqdn, value });
        report(`Adding the TXT record ${fqdn}`);
        await callHook(provider, 'present', { fqdn, value }, signal);
      }
      if (records.length > 0) report('Waiting for the records to appear');
      await waitUntilVisible(records, provider, signal);
      await validate(records.map(({ proof }) => proof));
    } finally {
      const limit = signal.aborted ? AbortSignal.timeout(lastCleanupMs) : signal;
      for (const record of added) {
        await callHook(provider, 'cleanup', record, limit).catch((error: unknown) =>
          report(`Warning: ${messageOf(error)}`),
        );
      }
    }
  };
  return {
    type: 'dns-01',
    hint: `Check that DNS provider "${provider.name}" changes the zone that the CA sees.`,
    async prove(proofs, validate) {
      const resolver = await createResolver(provider.resolvers);
      const records: ProofRecord[] = [];
      for (const proof of proofs)
        records.push({ fqdn: await recordNameOf(proof.host, resolver), value: proof.value, proof });
      const turns = turnsOf(records);
      try {
        await publish(records, validate);
      } catch (thrown) {
        if (turns.length < 2 || ShoalError.from(thrown).reason !== 'acme-dns-not-visible') throw thrown;
        report('The hook may keep only one value for each name, so the values are now added in turns');
        for (const [index, turn] of turns.entries()) {
          if (index > 0)
            await delay(Math.min(cachedMs, provider.propagationTimeoutMs), undefined, { signal });
          await publish(turn, validate);
        }
      }
    },
  };
}

/** Groups in which no name repeats. A wildcard and its domain have the same one. */
function turnsOf(records: readonly ProofRecord[]): ProofRecord[][] {
  const turns: ProofRecord[][] = [];
  for (const same of groupBy(records, ({ fqdn }) => fqdn).values())
    for (const [index, record] of same.entries()) turns[index] = [...(turns[index] ?? []), record];
  return turns;
}
