import type { AgentStatus } from '@shoal/agent';
import { counted, logShippingWarnings, retryText } from '@shoal/common';
import { expiredCertificates, outageForecast } from './outage-forecast.js';
import { lasting, left, localTime, type Palette, printable, shortHash } from './text.js';

/**
 * The status of this host's agent as text, one fact per line, with problems and warnings last. `now`: by this
 * host's clock.
 */
export function localStatusText(status: AgentStatus, paint: Palette, now: number = Date.now()): string {
  const lines: (readonly [name: string, text: string])[] = [
    ['node', `${paint.bold(status.node)} (location ${status.site})`],
    ['agent', `${status.version}, up ${lasting(status.startedAt, now)}`],
    ['cluster', clusterText(status, paint)],
    ...controllerLine(status, paint),
    ['tier', tierText(status, paint)],
    ['lease', leaseText(status, paint)],
    ['limits', limitsText(status)],
    ['revision', revisionText(status, paint)],
    ...retryLine(status, now),
    ...membersLines(status, paint),
    ...servicesLines(status, paint),
    ...outageForecast(status, now).map(
      (text, at) => [at === 0 ? 'outage' : '', `without the controller, ${text}`] as const,
    ),
  ];
  for (const problem of status.problems) lines.push(['problem', printable(problem)]);
  for (const warning of warningsOf(status, now)) lines.push(['warning', printable(warning)]);
  return lines
    .map(
      ([name, text]) =>
        `${name === 'problem' ? paint.bad(name) : name === 'warning' ? paint.warn(name) : name}${' '.repeat(12 - name.length)}${text}\n`,
    )
    .join('');
}

function clusterText({ mode, cluster }: AgentStatus, paint: Palette): string {
  if (cluster !== null && mode !== 'removed') return `${paint.bold(cluster.name)} (${cluster.id})`;
  if (mode === 'standalone') return 'none: standalone, with a local spec';
  return mode === 'removed'
    ? paint.bad('none: the controller removed this node')
    : paint.warn('not joined yet');
}

function controllerLine({ mode, cluster }: AgentStatus, paint: Palette): [string, string][] {
  if (cluster === null || mode === 'removed') return [];
  const { controller, link, lastError } = cluster;
  if (link === 'connected') return [['controller', `${controller}, ${paint.good('connected')}`]];
  const why = lastError === '' ? '' : `: ${printable(lastError)}`;
  return [['controller', `${controller}, ${paint.warn('not connected')}${why}`]];
}

function tierText({ lease }: AgentStatus, paint: Palette): string {
  const { tier, state, licenseId, licenseExpiresAt, trustedTime } = lease;
  if (licenseId === null) return `${paint.bold(tier)}, no license`;
  if (state === 'degraded')
    return `${paint.bold(tier)}, because the lease expired (license ${printable(licenseId)} isn't in force here)`;
  const license = `${paint.bold(tier)}, license ${printable(licenseId)}`;
  if (licenseExpiresAt === null) return license;
  const rest = licenseExpiresAt <= trustedTime ? 'expired' : `${left(licenseExpiresAt, trustedTime)} left`;
  return `${license} until ${localTime(licenseExpiresAt)} (${rest})`;
}

function leaseText({ lease, mode }: AgentStatus, paint: Palette): string {
  const { state, expiresAt, graceEndsAt, trustedTime } = lease;
  if (expiresAt === null || graceEndsAt === null)
    return mode === 'standalone' || mode === 'removed' ? 'none' : paint.warn('none yet');
  const bad = state === 'degraded' || state === 'expired';
  const word = state === 'active' ? paint.good(state) : bad ? paint.bad(state) : paint.warn(state);
  if (graceEndsAt <= trustedTime) return `${word}, expired ${localTime(graceEndsAt)}`;
  const isOver = expiresAt <= trustedTime;
  const until = isOver ? graceEndsAt : expiresAt;
  return `${word}, ${isOver ? 'in its grace period ' : ''}until ${localTime(until)} (${left(until, trustedTime)} left)`;
}

function limitsText({ lease, requestsRefused, startedAt }: AgentStatus): string {
  const limits = Object.entries(lease.limits).map(([name, limit]) => `${printable(name)} ${limit}`);
  if (limits.length === 0) return 'none';
  const refused =
    requestsRefused === 0 ? '' : `, ${requestsRefused} requests refused since ${localTime(startedAt)}`;
  return `${limits.join(', ')} (per service)${refused}`;
}

function revisionText({ report }: AgentStatus, paint: Palette): string {
  const { runningRevision = 0, runningHash = '', state = 'IDLE', convergingHash = '' } = report;
  const isNone = Number(runningRevision) === 0;
  const running = isNone ? 'none yet' : `${runningRevision} (${shortHash(runningHash)})`;
  if (state === 'IDLE') return isNone ? running : `${running}, ${paint.good('converged')}`;
  if (state === 'FAILED') return `${running}, ${paint.bad(`revision ${report.failedRevision} failed`)}`;
  const word = paint.warn(String(state).toLowerCase());
  const isOther = convergingHash !== '' && convergingHash !== runningHash;
  return `${running}, ${word}${isOther ? ` (${shortHash(convergingHash)})` : ''}`;
}

function retryLine({ report }: AgentStatus, now: number): [string, string][] {
  const { message = '', attempt = 0, nextAtMs = 0 } = report.retry ?? {};
  const nextAt = Number(nextAtMs);
  return report.retry == null ? [] : [['', printable(retryText({ message, attempt, nextAt }, now))]];
}

function membersLines({ mode, members, pools }: AgentStatus, paint: Palette): [string, string][] {
  if (mode === 'standalone') return [];
  const counts = Object.entries(members ?? {}).filter(([, count]) => count > 0);
  const gossip =
    members === null
      ? paint.warn('not in the gossip cluster')
      : counts.map(([state, n]) => `${n} ${state}`).join(', ');
  const nodes = counted(pools.nodes, 'node');
  const kept =
    pools.state === 'frozen'
      ? paint.warn(`frozen: no new node can enter; known ones are asked directly, ${nodes} in use`)
      : `load balancers here also keep nodes that left because their lease expired, ${nodes} in total`;
  return [['members', gossip], ...(pools.state === 'live' ? [] : [['pools', kept] as [string, string]])];
}

function servicesLines({ report }: AgentStatus, paint: Palette): [string, string][] {
  const services = report.services ?? [];
  if (services.length === 0) return [['services', 'none']];
  return services.map(({ service = '', process = '', health = '', restarts = 0 }, index) => {
    const well = health === 'healthy' ? paint.good(health) : paint.bad(health);
    const drained = report.draining?.includes(service) === true ? `, ${paint.warn('draining')}` : '';
    const again = restarts === 0 ? '' : `, restarts ${restarts}`;
    return [index === 0 ? 'services' : '', `${printable(service)} ${process}, ${well}${drained}${again}`];
  });
}

function warningsOf(status: AgentStatus, now: number): string[] {
  const { lease, report, spool, damagedFiles = [] } = status;
  const warnings = [...lease.warnings, ...damagedFiles];
  const { failure, failedRevision = 0, services = [] } = report;
  if (Number(failedRevision) > 0 && failure)
    warnings.push(
      `revision ${failedRevision} failed at ${failure.service}/${failure.step}: ${failure.message}`,
    );
  for (const { service, health, detail = '' } of services)
    if (health === 'unhealthy') warnings.push(`${service} is unhealthy${detail === '' ? '' : `: ${detail}`}`);
  const drifts = report.drifts?.found?.length ?? 0;
  if (drifts > 0)
    warnings.push(`configuration drift in ${counted(drifts, 'step')}. For details: shoal drift`);
  for (const name of expiredCertificates(status, now))
    warnings.push(`certificate ${name} has expired; only the controller can replace it`);
  if (status.logs !== undefined)
    warnings.push(...logShippingWarnings(status.logs, now).map(({ text }) => text));
  if (spool?.hasRoom === false)
    warnings.push('the log spool is full: reading logs is paused until the controller accepts some');
  return warnings;
}
