import {
  backendId,
  type CheckRequest__Output,
  type CheckResult,
  type LeftoversRequest__Output,
  type LeftoversResult,
  messageOf,
  type PoolRequest__Output,
  type PoolResult,
  type ProbeView,
  type ProgramsResult,
  probeHost,
  type RepairRequest__Output,
  type RepairResult,
  type ServiceFilesRequest__Output,
  type ServiceFilesResult,
  type ServiceReportRequest__Output,
  type ServiceReportResult,
  ShoalError,
} from '@shoal/common';
import type { Converger } from '../../converge/converger.js';
import { noSupply, openSupply } from '../../trust/certificates/supply.js';
import type { NodeIdentity } from '../../trust/enroll/stored-identity.js';
import { openSealed } from '../../trust/secrets/open-sealed.js';
import { verifyManifest } from './verify-offer.js';

/** What applying a manifest would change on this host; nothing with `fetchAhead`. An error is part of the answer. */
export async function answerCheck(
  { id, manifest, secrets, supply, fetchAhead }: CheckRequest__Output,
  identity: NodeIdentity,
  converger: Pick<Converger, 'check' | 'fetchAhead'>,
): Promise<CheckResult> {
  try {
    const verified = verifyManifest(manifest, identity);
    const certificates = supply ? openSupply(supply, identity) : noSupply;
    const values = openSealed(secrets, identity);
    if (fetchAhead) await converger.fetchAhead(verified, values, certificates);
    const differences = fetchAhead ? [] : await converger.check(verified, values, certificates);
    return { id, differences: [...differences], error: '' };
  } catch (thrown) {
    return { id, differences: [], error: ShoalError.from(thrown).message };
  }
}

/** Whether this node reaches a host that is about to be added. */
export async function answerProbe(request: {
  id: string;
  address: string;
}): Promise<ProbeView & { id: string }> {
  return { id: request.id, ...(await probeHost(request.address)) };
}

/** Which of the hosts are in the pool in force. */
export function answerPool(
  { id, service, hosts }: PoolRequest__Output,
  converger: Pick<Converger, 'inForce'>,
): PoolResult {
  const { pools = {} } = converger.inForce();
  if (!Object.hasOwn(pools, service)) return { id };
  const used = new Set(pools[service]?.map(backendId));
  return { id, exists: true, hosts: hosts.filter((host) => used.has(host)) };
}

/** Repairs drifted steps. An error is part of the answer. */
export async function answerRepair(
  { id, service }: RepairRequest__Output,
  converger: Pick<Converger, 'repair'>,
): Promise<RepairResult> {
  try {
    const { repaired, failure } = await converger.repair(service);
    return { id, repaired: [...repaired], failure };
  } catch (thrown) {
    return { id, error: ShoalError.from(thrown).message };
  }
}

/** The running programs that can be adopted. An error is part of the answer. */
export async function answerPrograms(
  id: string,
  converger: Pick<Converger, 'findPrograms'>,
): Promise<ProgramsResult> {
  try {
    return { id, programsJson: JSON.stringify(await converger.findPrograms()) };
  } catch (thrown) {
    return { id, error: ShoalError.from(thrown).message };
  }
}

/** The rows of a service's report. An error is part of the answer. */
export async function answerServiceReport(
  { id, service, report }: ServiceReportRequest__Output,
  converger: Pick<Converger, 'serviceReport'>,
): Promise<ServiceReportResult> {
  try {
    return { id, rowsJson: JSON.stringify(await converger.serviceReport(service, report)) };
  } catch (thrown) {
    return { id, error: ShoalError.from(thrown).message };
  }
}

/** The files of a service. An error is part of the answer. */
export async function answerServiceFiles(
  { id, service }: ServiceFilesRequest__Output,
  converger: Pick<Converger, 'serviceFiles'>,
): Promise<ServiceFilesResult> {
  try {
    return { id, filesJson: JSON.stringify(await converger.serviceFiles(service)) };
  } catch (thrown) {
    return { id, error: messageOf(thrown) };
  }
}

/** Lists or deletes what a removed service left. An error is part of the answer. */
export async function answerLeftovers(
  { id, service, purge }: LeftoversRequest__Output,
  { leftovers }: Pick<Converger, 'leftovers'>,
): Promise<LeftoversResult> {
  try {
    if (purge.length === 0) return { id, leftoversJson: JSON.stringify(await leftovers.list(service)) };
    await leftovers.purge(service, purge);
    return { id };
  } catch (thrown) {
    return { id, error: messageOf(thrown) };
  }
}
