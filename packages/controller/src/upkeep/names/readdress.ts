import { isIP, isIPv4, SocketAddress } from 'node:net';
import { listed, type NodeView, type OperationOutput, plainText, ShoalError } from '@shoal/common';
import type { AgentClient } from '../../fleet/nodes/agent-client.js';
import { waitUntil } from './wait-until.js';

/** So many nodes try the new address, besides the load balancers that use the node. */
const witnesses = 16;
/** The node must work at its new address for `forMs`. Its agent ends the trial by itself after a minute. */
const trial = { withinMs: 30_000, forMs: 3000 };

type Agent = Pick<AgentClient, 'address'>;
type Seen = Pick<NodeView, 'address' | 'connected' | 'services' | 'status'>;

/** What `readdress` needs. */
export interface ReaddressDeps {
  readonly nodes: {
    view(name: string): Seen;
    ask(name: string): Agent;
    sessions(): readonly { readonly node: string; readonly ask: Agent }[];
    readonly hosts: { naming(name: string): unknown };
  };
  readonly membership: {
    member(name: string): { readonly state: string; readonly address: string } | undefined;
  };
}

/**
 * Makes a node announce one of its host's IP addresses, or (`auto`) choose one itself. Other nodes try the
 * address first. The agent stores it only after the node has worked there.
 *
 * @throws ShoalError `invalid_input`, `failed_precondition` if nothing was changed, `step_failed` if it was undone
 */
export async function readdress(
  deps: ReaddressDeps,
  request: { readonly name: string; readonly address: string; readonly signal: AbortSignal },
  times: { readonly withinMs: number; readonly forMs: number } = trial,
): Promise<OperationOutput<'node.readdress'>> {
  const { name, signal } = request;
  const chosen = parseChoice(request.address);
  const before = deps.nodes.view(name);
  const ask = async (step: string) => deps.nodes.ask(name).address({ step, address: chosen });
  const { address, error } = await ask('check');
  if (error !== '') {
    const message = `${name} can't use ${request.address}: ${plainText(error, 500)}`;
    throw new ShoalError('node-address-refused', message);
  }
  const isMoving = address !== before.address;
  if (isMoving) await probe(deps, name, address);
  // The agent reconnects when its address changes, so the answer may be lost.
  await ask('try').catch(() => undefined);
  const problem = () => trialProblem(deps, name, address, before);
  const works = !isMoving || (await waitUntil(() => problem() === undefined, { ...times, signal }));
  const failure = works ? plainText((await ask('keep')).error, 500) : (problem() ?? "it wasn't stable there");
  if (failure === '') return { name, address, previous: before.address };
  await ask('undo').catch(() => undefined);
  throw new ShoalError('node-address-undone', `${name} doesn't work at ${address}: ${failure}`, {
    hint: `It returns to ${before.address} within a minute. For the cause, run on that host: journalctl -u shoal-agent`,
  });
}

/** The address as the host lists it; empty for `auto`. */
function parseChoice(address: string): string {
  if (address === 'auto') return '';
  if (isIP(address) !== 0)
    return new SocketAddress({ address, family: isIPv4(address) ? 'ipv4' : 'ipv6' }).address;
  const message = `address: expected an IP address without a port, or "auto", found ${JSON.stringify(address)}`;
  throw new ShoalError('address-invalid', message);
}

async function probe({ nodes }: ReaddressDeps, name: string, address: string): Promise<void> {
  const others = nodes
    .sessions()
    .filter(({ node }) => node !== name && nodes.hosts.naming(node) !== undefined);
  const answers = others.map(async ({ node, ask }, index) => {
    const { error } = await ask.address({ step: 'probe', node: name, address, always: index < witnesses });
    return error === '' ? [] : [`${node} ${plainText(error, 200)}`];
  });
  const problems = (await Promise.all(answers)).flat();
  if (problems.length === 0) return;
  throw new ShoalError('node-address-refused', `${name} keeps its address: ${listed(problems, 3)}`, {
    hint: `Check routes and firewalls. If a service listens only on the node's address (listenOn: node), drain it first: shoal node drain ${name} --wait`,
  });
}

function trialProblem(
  { nodes, membership }: ReaddressDeps,
  name: string,
  address: string,
  before: Seen,
): string | undefined {
  const now = nodes.view(name);
  if (!now.connected) return "its agent didn't reconnect";
  const member = membership.member(name);
  if (member?.state !== 'alive' || member.address !== address) return "the gossip doesn't reach it";
  const healthy = ({ services }: Seen) =>
    services.filter(({ health }) => health === 'healthy').map(({ service }) => service);
  const lost = healthy(before).find((service) => !healthy(now).includes(service));
  if (lost !== undefined) return `service ${lost} isn't healthy`;
  const isWorse = now.status !== before.status && ['failed', 'converging'].includes(now.status);
  return isWorse ? `its status is "${now.status}"` : undefined;
}
