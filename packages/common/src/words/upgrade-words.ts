import type { KnownFault, UpgradeStep, UpgradeView, VersionsView } from '../api/views/upgrade-views.js';
import { listed } from '../base/text/listed.js';

const statusWords: Readonly<Record<UpgradeView['status'], string>> = {
  controller: 'is in progress on the controller',
  agents: 'is in progress on the agents',
  'rolling-back': 'is being rolled back',
  succeeded: 'succeeded',
  failed: 'failed',
  aborted: 'was aborted',
};

/** `The upgrade to version 1.2.0 failed. REASON`, without a full stop at the end. */
export function upgradeSummary({
  to,
  status,
  message,
}: Pick<UpgradeView, 'to' | 'status' | 'message'>): string {
  return `The upgrade to version ${to} ${statusWords[status]}${message === '' ? '' : `. ${message}`}`;
}

/** `8 on 1.2.0, 2 on 1.1.0` */
export function agentVersionsText({ agents }: Pick<VersionsView, 'agents'>): string {
  return (
    Object.entries(agents)
      .map(([version, count]) => `${count} on ${version}`)
      .join(', ') || 'none'
  );
}

/** The serious ones among the faults that an update fixes: `a loss of data`. Empty: none. */
export function fixedRisks(faults: readonly KnownFault[]): string {
  const has = (risk: KnownFault['risk']): boolean => faults.some((fault) => fault.risk === risk);
  return [has('data') ? 'a loss of data' : [], has('security') ? 'a security hole' : []].flat().join(' and ');
}

/** A step with the services that it concerns. */
export function stepText({ services, text }: UpgradeStep): string {
  return `${services.length === 0 ? '' : `${listed(services, 8)}: `}${text}.`;
}
