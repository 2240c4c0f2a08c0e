import { X509Certificate } from 'node:crypto';
import {
  certificateFingerprint,
  listed,
  type NodeView,
  type Notice,
  noticeText,
  problemsError,
  ShoalError,
  type StatusView,
  version,
} from '@shoal/common';
import { answeringServer } from '../../client/answering-server.js';
import { connect, type Target, waitForLocalController } from '../../client/client.js';
import { type Check, type Examination, failed, ok, problem, type Topic, warning } from './check.js';
import { checkSecretFiles } from './files.js';
import { judgeCertificate, judgeVersion } from './judge.js';
import { checkReach, validityOf } from './reach.js';

const logIn = "Log in with the console's address: shoal login URL";
const seeStatus = 'See: shoal status';
const topics: Readonly<Record<string, Topic>> = {
  'clock-wrong': 'clock',
  'disk-full': 'disk',
  'disk-nearly-full': 'disk',
  'restart-pending': 'updates',
  'udp-blocked': 'udp',
};

/** Checks an operator's credentials, the way to the controller, and what it reports about all nodes. */
export async function examineCluster(credentials: Target): Promise<Examination> {
  await waitForLocalController(credentials);
  const { file = 'SHOAL_TOKEN', otherServers = [], otherControllers, caPem } = credentials;
  const all = otherControllers && [credentials.server, ...otherServers, ...otherControllers.flat()];
  const server = (all && (await answeringServer(all, caPem))) ?? credentials.server;
  const reach = await checkReach(server, certificateFingerprint(certificateIn(file, caPem)));
  const checks = [...(await credentialChecks(credentials)), ...reach];
  if (reach.some(({ status }) => status === 'problem')) return { scope: 'cluster', checks };
  const client = connect(credentials);
  try {
    const [status, { nodes }, { problems }, timeline] = await Promise.all([
      client.call('status.get', {}),
      client.call('node.list', {}),
      client.call('blueprint.list', {}),
      client.call('event.list', { limit: 200 }),
    ]);
    checks.push(
      judgeVersion('The controller', status.version, version, 'Install the same version on both hosts'),
      ...nodeChecks(nodes, status.version),
      ...statusChecks(status),
    );
    if (problems.length > 0)
      checks.push(failed('configuration', problemsError(problems), 'Correct or remove that blueprint'));
    return { scope: 'cluster', checks, details: { status, nodes, events: timeline.events } };
  } catch (thrown) {
    return { scope: 'cluster', checks: [...checks, failed('connection', thrown, logIn)] };
  } finally {
    client.close();
  }
}

async function credentialChecks({ file, certificatePem, context }: Target): Promise<Check[]> {
  if (file === undefined || certificatePem === undefined) return [];
  const validity = validityOf(certificateIn(file, certificatePem));
  const expiry = judgeCertificate(`The certificate in ${file}`, validity, Date.now(), logIn);
  // A login always expires soon.
  const isExpected = context !== undefined && expiry.status === 'warning';
  return [isExpected ? ok('certificate', expiry.text) : expiry, ...(await checkSecretFiles([file]))];
}

function certificateIn(file: string, pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch (cause) {
    throw new ShoalError('credentials-invalid', `A certificate in ${file} is damaged`, {
      hint: logIn,
      cause,
    });
  }
}

function nodeChecks(nodes: readonly NodeView[], expected: string): Check[] {
  const [first] = nodes.toSorted((a, b) => a.certificateExpiresAt - b.certificateExpiresAt);
  if (first === undefined) return [];
  const others = nodes
    .filter(({ agentVersion }) => agentVersion !== '' && agentVersion !== expected)
    .map(({ name, agentVersion }) => `${name} (${agentVersion})`);
  return [
    others.length === 0
      ? ok('version', `All agents are version ${expected}`)
      : warning(
          'version',
          `Agents have another version than the controller: ${listed(others, 3)}`,
          'Run: shoal upgrade',
        ),
    judgeCertificate(
      `The node certificate that expires first (${first.name})`,
      { until: first.certificateExpiresAt },
      Date.now(),
      `Run on ${first.name}: shoal doctor`,
    ),
  ];
}

function statusChecks({ notices, license }: StatusView): Check[] {
  const checks = [...license.warnings, ...notices]
    .filter(({ severity }) => severity !== 'info')
    .map(noticeCheck);
  return checks.length > 0 ? checks : [ok('status', 'The controller reports no problems')];
}

/** A notice as a warning or a problem. */
export function noticeCheck({ code, severity, text, actions }: Notice): Check {
  return (severity === 'critical' ? problem : warning)(
    topics[code] ?? 'status',
    text,
    noticeText({ text: '', actions }) || seeStatus,
  );
}
