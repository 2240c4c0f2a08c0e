import {
  type HostCheckTopic,
  type HostCheckView,
  type HostFinding,
  type HostRequirementsView,
  type PlannedHostView,
  parseAddress,
  ShoalError,
} from '@shoal/common';
import type { Target } from '../ssh/index.js';
import type { ExaminedHost } from './examine.js';
import { about } from './finding.js';
import { judgeFirewall } from './judge-firewall.js';
import { isMember, judgeIdentity, judgeLicense, judgeTwins } from './judge-identity.js';
import { judgeControllers, judgeNames, judgePaths, type PathsOf } from './judge-network.js';
import { adoptablePrograms, judgePorts } from './judge-ports.js';
import { judgeClock, judgeDisks, judgePackages, judgeSystem } from './judge-system.js';
import type { Path } from './measure-paths.js';

/** Everything that was measured for one target. */
export interface MeasuredHost {
  readonly target: Target;
  /** An error if it couldn't be examined. */
  readonly host: ExaminedHost | ShoalError;
  readonly paths: readonly Path[];
}

interface JudgeContext {
  readonly requirements: HostRequirementsView;
  readonly pathsOf: PathsOf;
  /** Addresses of some members of the gossip, and of some that will be. */
  readonly members: readonly string[];
  readonly byMachineId: ReadonlyMap<string, readonly ExaminedHost[]>;
}

type Judged = Omit<HostCheckView, 'name' | 'site' | 'ready'>;

function unreachable({ message, hint = 'Check that you can log in with ssh' }: ShoalError): Judged {
  const findings = [about('ssh').problem(message.replace(/\.$/, ''), hint.replace(/\.$/, ''))];
  return { member: false, system: null, controller: null, address: null, adoptable: [], findings };
}

function judgeHost(
  host: ExaminedHost,
  planned: PlannedHostView,
  { requirements, pathsOf, byMachineId, members }: JudgeContext,
): Judged {
  const { facts } = host;
  const member = isMember(host, planned, requirements.clusterId);
  const paths = [...judgePaths(host, 'tcp', pathsOf), ...judgePaths(host, 'udp', pathsOf)];
  // An agent checks the ports of its services itself.
  const isManaged = member || facts.identity !== undefined;
  return {
    member,
    system: facts.system,
    controller: host.controllers.find(({ reached }) => reached)?.reached ?? null,
    address: host.publicAddress ?? host.address ?? null,
    ...(host.publicAddress !== undefined && { behindNat: true }),
    adoptable: isManaged ? [] : adoptablePrograms(facts),
    findings: [
      about('ssh').ok("The login works, with root's rights"),
      judgeIdentity(host, planned, requirements.clusterId),
      ...(member ? [] : judgeTwins(host, byMachineId.get(facts.machineId) ?? [host])),
      judgeSystem(facts),
      ...judgePackages(facts, requirements.packages),
      ...judgeDisks(facts),
      judgeClock(host.clock),
      ...judgePorts(facts, isManaged ? [] : planned.services),
      ...judgeFirewall(host, planned.inbound ?? [], members),
      ...judgeNames(host, pathsOf),
      ...judgeControllers(host),
      ...(member ? paths.map(tolerated) : paths),
    ],
  };
}

function tolerated(finding: HostFinding): HostFinding {
  return finding.status === 'problem' ? { ...finding, status: 'warning' } : finding;
}

/** Judges all hosts. Problems with a topic in `ignore` become warnings. */
export function judgeHosts(
  measured: readonly MeasuredHost[],
  requirements: HostRequirementsView,
  ignore: readonly HostCheckTopic[],
): HostCheckView[] {
  const plans = new Map(requirements.hosts.map((planned) => [planned.name, planned]));
  const paths = new Map(measured.map(({ target, paths }) => [target.name, paths]));
  const byMachineId = new Map<string, ExaminedHost[]>();
  for (const { host } of measured) {
    if (!ShoalError.is(host))
      byMachineId.set(host.facts.machineId, [...(byMachineId.get(host.facts.machineId) ?? []), host]);
  }
  const members = [
    ...requirements.partners.map(({ address }) => parseAddress(address, 0).host),
    ...measured
      .flatMap(({ host }) => (ShoalError.is(host) ? [] : (host.publicAddress ?? host.address ?? [])))
      .slice(0, 20),
  ];
  const context = {
    members,
    requirements,
    byMachineId,
    pathsOf: (name: string) => paths.get(name) ?? [],
  };
  return measured.map(({ target: { name, site = 'default' }, host }) => {
    const planned = plans.get(name);
    if (planned === undefined)
      throw new ShoalError('internal', `The controller's answer lacks the host ${name}`);
    const judged = ShoalError.is(host) ? unreachable(host) : judgeHost(host, planned, context);
    const findings = [...judged.findings, judgeLicense(planned, requirements.license)].map((finding) =>
      ignore.includes(finding.topic) ? tolerated(finding) : finding,
    );
    return {
      name,
      site: judged.member ? (planned.node?.site ?? site) : site,
      ready: findings.every(({ status }) => status !== 'problem'),
      ...judged,
      findings,
    };
  });
}
