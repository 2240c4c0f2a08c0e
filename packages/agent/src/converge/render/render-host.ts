import type { GroupStep, HostsStep, SelinuxStep, UserStep, WaitStep } from '@shoal/common';
import { ownerPattern, parseDuration, portLines, ShoalError } from '@shoal/common';
import type {
  RenderedGroup,
  RenderedHosts,
  RenderedSelinux,
  RenderedUser,
  RenderedWait,
  WaitFor,
} from '../model/rendered.js';
import type { Renderer } from '../template/renderer.js';
import {
  absolutePath,
  common,
  hostAndPort,
  hostName,
  httpUrl,
  ipAddress,
  nameMatching,
  timeLimit,
} from '../template/values.js';

/** Renders a group step. */
export function renderGroup(step: GroupStep): RenderedGroup {
  const { name, gid, system = false } = step;
  return { type: 'group', ...common(step), name, ...(gid === undefined ? {} : { gid }), system };
}

/** Renders a user step. */
export async function renderUser(step: UserStep, renderer: Renderer): Promise<RenderedUser> {
  const { id, uid, group, groups = [], home, defaultHome, shell, system = false } = step;
  const expected = "a user's name of up to 32 characters";
  const name = nameMatching(ownerPattern, expected, await renderer.text(step.name, `${id}.name`));
  return {
    type: 'user',
    ...common(step),
    name,
    ...(uid === undefined ? {} : { uid }),
    ...(group === undefined ? {} : { group }),
    groups,
    ...(home === undefined ? {} : { home: accountPath(await renderer.text(home, `${id}.home`)) }),
    ...(defaultHome === undefined
      ? {}
      : { defaultHome: accountPath(await renderer.text(defaultHome, `${id}.defaultHome`)) }),
    ...(shell === undefined ? {} : { shell: accountPath(await renderer.text(shell, `${id}.shell`)) }),
    system,
  };
}

/** /etc/passwd uses colons as separators. */
function accountPath(text: string): string {
  if (!text.includes(':')) return absolutePath(text);
  throw new ShoalError('rendered-path-invalid', `expected a path without ":", found ${JSON.stringify(text)}`);
}

/** Renders a hosts step. */
export async function renderHosts(
  step: HostsStep,
  renderer: Renderer,
  service: string,
): Promise<RenderedHosts> {
  const { id } = step;
  return {
    type: 'hosts',
    ...common(step),
    address: ipAddress(await renderer.text(step.address, `${id}.address`)),
    names: (await renderer.words(step.names, `${id}.names`)).map(hostName),
    marker: `${service}/${id}`,
  };
}

/** Renders an SELinux step. Empty entries are left out. */
export async function renderSelinux(step: SelinuxStep, renderer: Renderer): Promise<RenderedSelinux> {
  const entries = async (field: 'booleans' | 'ports'): Promise<string[]> => {
    const words = await renderer.words((step[field] ?? []).map(String), `${step.id}.${field}`);
    return [...new Set(words)].filter((word) => word !== '');
  };
  return {
    type: 'selinux',
    ...common(step),
    booleans: await entries('booleans'),
    ports: portLines((await entries('ports')).join('\n')).map((text) => hostAndPort(text).port),
    portTypes: step.portTypes ?? ['http_port_t', 'http_cache_port_t'],
  };
}

/** Renders a wait step. */
export async function renderWait(step: WaitStep, renderer: Renderer): Promise<RenderedWait> {
  return {
    type: 'wait',
    id: step.id,
    timeoutMs: timeLimit(step),
    for: await renderWaitFor(step, renderer),
    intervalMs: Math.max(parseDuration(step.interval ?? '1s'), 50),
  };
}

async function renderWaitFor({ id, port, url, command }: WaitStep, renderer: Renderer): Promise<WaitFor> {
  if (port !== undefined) {
    return { kind: 'port', ...hostAndPort(await renderer.text(String(port), `${id}.port`)) };
  }
  if (url !== undefined) return { kind: 'url', url: httpUrl(await renderer.text(url, `${id}.url`)) };
  if (command !== undefined) {
    return { kind: 'command', command: await renderer.words(command, `${id}.command`) };
  }
  throw new ShoalError('rendered-wait-target-missing', `step ${id} needs a port, url or command`);
}
