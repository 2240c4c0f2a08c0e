import { type NodeView, plainText, ShoalError } from '@shoal/common';

/** What a host reported, by key. Flags have an empty value. */
export type Survey = ReadonlyMap<string, string>;

/** Parses the output of `surveyScript`. */
export function parseSurvey(output: string): Survey {
  return new Map([...output.matchAll(/^(\w+) ?(.*)$/gm)].map(([, key = '', value = '']) => [key, value]));
}

/** What the operator asked to remove. */
export interface Request {
  readonly name: string;
  readonly clusterId: string;
  /** Undefined: the cluster has no such node, or not any more. */
  readonly node: NodeView | undefined;
  readonly nodes: readonly NodeView[];
  /** Undefined: the operator hasn't chosen. */
  readonly stopServices: boolean | undefined;
}

/** The error for a machine that must be left alone. `what` continues "The machine". */
export function notTheNode(name: string, what: string): ShoalError {
  return new ShoalError('host-not-the-node', `The machine that was reached for ${name} ${what}`, {
    hint: `Check the name and --ssh. To remove the node without touching a host: shoal node rm ${name}`,
  });
}

/** Throws unless this is the right machine, and it can be removed as requested. */
export function checkRemovable(host: Survey, request: Request): void {
  const { name, node, stopServices } = request;
  const wrong = mismatch(host, request);
  if (wrong !== undefined) throw notTheNode(name, wrong);
  const refusal = (message: string, hint: string) => new ShoalError('host-not-removable', message, { hint });
  const renamed = node === undefined ? request.nodes.find((one) => missedRename(host, one)) : undefined;
  if (renamed !== undefined)
    throw refusal(
      `${name} was renamed to ${renamed.name}`,
      `Use that name: shoal host remove ${renamed.name} --ssh ADDRESS`,
    );
  if (!host.has('installed') && (node !== undefined || host.has('running')))
    throw refusal(
      `The agent on ${name} wasn't installed from a package`,
      `Run shoal node rm ${name}, and uninstall it by hand.`,
    );
  if (node?.status === 'converging')
    throw refusal(`${name} is applying a change`, 'Retry when the change has ended: shoal status');
  if (!stopServices && host.get('supervisor') === 'process' && host.has('running'))
    throw refusal(
      `The services on ${name} are child processes of the agent, and can't run without it`,
      'To stop them, add --stop-services.',
    );
  // Neither is a safe default: one ends traffic, and the other leaves passwords and keys on a host that nobody manages.
  if (stopServices === undefined && (host.has('services') || node?.services.length))
    throw refusal(
      `${name} still runs services`,
      'To stop them and delete their secrets and keys from the host, add --stop-services. To let them run without Shoal, add --keep-services.',
    );
  if (stopServices && node?.needsUpgrade === 'agent')
    throw refusal(
      `The agent on ${name} is outdated, and may not know --stop-services`,
      'Upgrade it first: shoal upgrade',
    );
}

function mismatch(host: Survey, { name, clusterId, node }: Request): string | undefined {
  const own = host.get('node');
  if ((host.get('clusterId') ?? clusterId) !== clusterId) return 'belongs to another cluster';
  if (host.has('standalone')) return 'runs a standalone agent';
  if (host.has('running') && !host.has('data'))
    return "runs an agent whose data directory isn't set in /etc/shoal/agent.yaml";
  if (own !== undefined && own !== name && !node?.formerNames?.includes(own))
    return `is the node ${plainText(own)}`;
  if (node === undefined) return undefined;
  if (!host.has('expiresAt')) return "isn't a node of this cluster";
  // A replaced host has the same name, but its own certificate.
  return hasCertificate(host, node) ? undefined : "doesn't have that node's current certificate";
}

/** Certificates count whole seconds. */
function hasCertificate(host: Survey, node: NodeView): boolean {
  return Math.abs(Number(host.get('expiresAt')) - node.certificateExpiresAt) < 1000;
}

/** Whether the host is this node under a former name. An offline one may have missed a certificate too. */
function missedRename(host: Survey, node: NodeView): boolean {
  if (!node.formerNames?.includes(host.get('node') ?? '')) return false;
  return (
    hasCertificate(host, node) ||
    (!node.connected && Number(host.get('expiresAt')) < node.certificateExpiresAt)
  );
}
