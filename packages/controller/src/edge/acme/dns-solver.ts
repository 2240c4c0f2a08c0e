import { messageOf } from '@shoal/common';
import { callHook, type TxtRecord } from './dns-hook.js';
import { createResolver, recordNameOf, waitUntilVisible } from './dns-lookup.js';
import type { Solver } from './run-order.js';
import type { DnsProvider } from './settings.js';

/** How long a controller that stops still removes records. */
const lastCleanupMs = 3000;

/** DNS-01. Records are removed afterwards, also after a failure. */
export function dnsSolver(
  provider: DnsProvider,
  signal: AbortSignal,
  report: (text: string) => void,
): Solver {
  return {
    type: 'dns-01',
    hint: `Check that DNS provider "${provider.name}" changes the zone that the CA sees.`,
    async prove(proofs, validate) {
      const resolver = await createResolver(provider.resolvers);
      const records: TxtRecord[] = [];
      try {
        for (const { host, value } of proofs) {
          const record = { fqdn: await recordNameOf(host, resolver), value };
          // A hook that fails may have added it.
          records.push(record);
          report(`Adding the TXT record ${record.fqdn}`);
          await callHook(provider, 'present', record, signal);
        }
        if (records.length > 0) report('Waiting for the records to appear');
        await waitUntilVisible(records, provider, signal);
        await validate();
      } finally {
        const limit = signal.aborted ? AbortSignal.timeout(lastCleanupMs) : signal;
        for (const record of records) {
          await callHook(provider, 'cleanup', record, limit).catch((error: unknown) =>
            report(`Warning: ${messageOf(error)}`),
          );
        }
      }
    },
  };
}
