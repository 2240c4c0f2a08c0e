import { type HostFinding, isPublicAddress, listed, probePort } from '@shoal/common';
import type { ExaminedHost } from './examine.js';
import { about } from './finding.js';
import type { Path } from './measure-paths.js';

type Protocol = 'tcp' | 'udp';

/** The measured paths from and to a host that is being checked. Empty for nodes and the controller. */
export type PathsOf = (name: string) => readonly Path[];

function namesOf(paths: readonly Path[], end: 'from' | 'to'): string {
  return listed(
    paths.map((path) => (path[end] === 'controller' ? 'the controller' : path[end])),
    5,
  );
}

function isBlocked(path: Path, protocol: Protocol): boolean {
  return path[protocol] === 'silent' || path[protocol] === 'refused';
}

/** Whether the host reaches the gRPC port of each controller. One is enough to join. */
export function judgeControllers({ controllers }: ExaminedHost): HostFinding[] {
  const { ok, skipped, warning, problem } = about('tcp');
  return controllers.map(({ addresses, reached }) => {
    if (reached === undefined)
      return skipped('The network can only be checked on hosts with bash and coreutils');
    if (reached !== null) return ok(`It reaches the controller at ${reached}`);
    return (controllers.some((other) => other.reached) ? warning : problem)(
      `It can't reach the controller at ${listed(addresses, 4)}`,
      "Allow that TCP port in the firewalls; `shoal doctor` on the controller's host checks its own. If hosts reach the controller at another address, set grpc.advertise in controller.yaml",
    );
  });
}

/**
 * Judges the gossip's paths from and to a host. A new host that fails with all of its partners has the problem
 * alone, so that they can be added without it.
 */
export function judgePaths(host: ExaminedHost, protocol: Protocol, pathsOf: PathsOf): HostFinding[] {
  const { ok, skipped, problem } = about(protocol);
  const failsWithAll = (path: Path, end: 'from' | 'to') => {
    const measured = pathsOf(path[end]).filter(
      (other) => other[end] === path[end] && other[protocol] !== 'unknown',
    );
    return measured.length > 0 && measured.every((other) => isBlocked(other, protocol));
  };
  const label = protocol.toUpperCase();
  const mayBeTranslated = host.publicAddress === undefined && !isPublicAddress(host.address ?? '');
  const natAdvice = mayBeTranslated
    ? '. If it is behind NAT, name it by its public IP address; or add it with --ignore tcp,udp and set gossip.advertise'
    : '';
  if (pathsOf(host.name).length === 0) return [];
  return (['to', 'from'] as const).flatMap((far) => {
    const paths = pathsOf(host.name).filter((path) => path[far] !== host.name && !failsWithAll(path, far));
    const blocked = paths.filter((path) => isBlocked(path, protocol));
    const unknown = paths.filter((path) => path[protocol] === 'unknown');
    if (paths.length === 0)
      return skipped(
        `Incoming ${label} can't be checked while an agent or another program has port ${probePort}`,
      );
    if (blocked.length > 0) {
      const ports = [...new Set(blocked.map(({ port }) => `${port}/${protocol}`))].join(', ');
      const remedy =
        far === 'from'
          ? `Open port ${probePort}, TCP and UDP, in the firewalls of the network and of this host${natAdvice}`
          : `Allow ${ports} and its answers in the firewalls of both hosts and of the network`;
      return problem(`${label} ${far} ${namesOf(blocked, far)} gets no answer`, remedy);
    }
    if (unknown.length === 0) return ok(`${label} ${far} ${namesOf(paths, far)} works`);
    if (far === 'to') return skipped(`The test of ${label} to ${namesOf(unknown, far)} was interrupted`);
    return skipped(
      unknown.length === paths.length
        ? `Incoming ${label} is unknown: the test's listener, which needs Perl or Python, wasn't running`
        : `${label} from ${namesOf(unknown, far)} is unknown: the partner is offline, or its agent is outdated`,
    );
  });
}

/** Whether the names of the controller and of the host's partners resolve on it. */
export function judgeNames({ name, unresolved, controllers }: ExaminedHost, pathsOf: PathsOf): HostFinding[] {
  const { ok, skipped, warning, problem } = about('names');
  const findings = unresolved.map((controller) =>
    (controllers.some(({ reached }) => reached) ? warning : problem)(
      `The controller's name ${controller} doesn't resolve`,
      "Add it to DNS or to the host's /etc/hosts",
    ),
  );
  if (pathsOf(name).length === 0) return findings;
  const paths = pathsOf(name).filter(({ from, to }) => from === name && to !== 'controller');
  if (paths.some(({ resolves }) => resolves === false))
    findings.push(
      warning(
        "Names of other nodes don't resolve",
        'Shoal itself uses addresses. If your services use these names, add them to DNS or /etc/hosts',
      ),
    );
  else if (paths.some(({ resolves }) => resolves === undefined))
    findings.push(skipped("The resolver didn't answer in time"));
  else
    findings.push(
      ok(
        paths.length === 0
          ? 'There are no other nodes to look up'
          : `These names resolve: ${namesOf(paths, 'to')}`,
      ),
    );
  return findings;
}
