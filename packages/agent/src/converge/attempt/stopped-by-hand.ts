import { wasStoppedByHand } from '../../supervise/revive.js';
import type { AttemptContext } from './attempt-context.js';

/**
 * Whether a unit of a service must stay down, because somebody stopped it on the host. With `drift: report`, only a
 * revision or a command starts it. Changed members, certificates and leases don't.
 */
export async function staysDown(
  service: string,
  unit: string | undefined,
  { rules, journal, host }: Pick<AttemptContext, 'rules' | 'journal' | 'host'>,
): Promise<boolean> {
  if (rules.isRelease || unit === undefined || host.supervisor.kind !== 'systemd') return false;
  const { manifest, drifted = {} } = journal.begin;
  const isMeant = ({ name }: { readonly name: string }): boolean => name === service;
  if (Object.hasOwn(drifted, service) || manifest.services.find(isMeant)?.drift === 'repair') return false;
  const known = host.state.current.services.find(isMeant);
  if (known?.process.unit !== unit && !known?.units.includes(unit)) return false;
  // This attempt's own restart may have left it down.
  if (journal.hasBegunProcess(service)) return false;
  return wasStoppedByHand(host.run, unit);
}
