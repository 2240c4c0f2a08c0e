import { containerIdentifier, type ManifestService, proxyPort } from '@shoal/common';
import { execLine } from '../container/exec-line.js';
import { callsLog, callsSteps } from './calls-steps.js';
import { followPrimary, haproxyConfig, membersFile } from './haproxy-files.js';
import { type LocalProxy, localProxies, proxyDirectory } from './local-proxy.js';

type Step = ManifestService['steps'][number];

/** The id of the step that starts the proxy to a service. */
export const proxyStartStep = (service: string): string => `proxy.${service}.start`;

/** Whether a step writes the nodes that a proxy asks. The proxy reads that file by itself. */
export const isProxyMembersStep = (id: string): boolean => /^proxy\..+\.members$/.test(id);

const directoryOf = ({ unit }: LocalProxy): string => proxyDirectory(unit);
const clientsOf = ({ unit }: LocalProxy): string => `/run/${unit}/clients`;

const presetSteps: readonly Step[] = [
  // Debian's package would start a load balancer of its own. One that the host already has isn't affected.
  { id: 'proxy.presets', type: 'directory', path: '/etc/systemd/system-preset' },
  {
    id: 'proxy.preset',
    type: 'file',
    path: '/etc/systemd/system-preset/10-shoal-proxy.preset',
    content: 'disable haproxy.service\n',
  },
];

/** The service with the steps and logs of its local proxies. `hostsOf`: the nodes that one asks. */
export function withProxySteps(
  service: ManifestService,
  hostsOf: (proxy: LocalProxy) => readonly string[],
): ManifestService {
  const proxies = localProxies(service);
  const { name, calls } = service;
  if (proxies.length === 0 && calls === undefined) return service;
  const { container, unit = '' } = service.process;
  const client = container === undefined ? unit : `${containerIdentifier(service.name)}.service`;
  const steps: Step[] = [
    ...presetSteps,
    { id: 'proxy.package', type: 'package', name: 'haproxy', ...(calls && { minVersion: '2.4' }) },
    ...proxies.flatMap((proxy) => stepsOf(proxy, client, hostsOf(proxy))),
    ...(calls ? callsSteps(name, client) : []),
  ];
  // Any step may use the address. But a container's proxy may need podman, and only the last step starts the container.
  const at = container === undefined ? 0 : -1;
  const logs = proxies.map(({ service, unit }) => ({ source: `proxy-${service}`, unit: `${unit}.service` }));
  return {
    ...service,
    steps: service.steps.toSpliced(at, 0, ...steps),
    logs: [...service.logs, ...logs, ...(calls ? [callsLog(name)] : [])],
  };
}

/** No file notifies anything: a restart would close all connections. What can change is in `members`. */
function stepsOf(proxy: LocalProxy, client: string, hosts: readonly string[]): Step[] {
  const { service, unit, bridged } = proxy;
  const directory = directoryOf(proxy);
  const file = (name: string, path: string, content: string): Step => ({
    id: `proxy.${service}.${name}`,
    type: 'file',
    path,
    content,
  });
  const running = { type: 'unit', enabled: true, state: 'started' } as const;
  return [
    { id: `proxy.${service}.directory`, type: 'directory', path: directory },
    file('members', `${directory}/members`, membersFile(proxy, hosts)),
    file('program', `${directory}/follow-primary.lua`, followPrimary),
    file('config', `${directory}/haproxy.cfg`, haproxyConfig(bridged && clientsOf(proxy))),
    file('socket', `/etc/systemd/system/${unit}.socket`, socketUnit(proxy)),
    file('unit', `/etc/systemd/system/${unit}.service`, serviceUnit(proxy, client)),
    { id: `proxy.${service}.listen`, unit: `${unit}.socket`, ...running },
    { id: proxyStartStep(service), unit: `${unit}.service`, ...running },
  ];
}

/** systemd holds the port, so that connections wait while the proxy starts or restarts. */
function socketUnit({ service, host, status, bridged }: LocalProxy): string {
  const route = `ExecStartPre=ip route replace local ${host} dev lo\nExecStopPost=-ip route del local ${host} dev lo\n`;
  return `# Written by Shoal. Changes are overwritten.
[Unit]
Description=Address of the primary of ${service} (Shoal)

[Socket]
ListenStream=${host}:${proxyPort}
ListenStream=${status}
NoDelay=yes
TriggerLimitIntervalSec=0
${bridged ? route : ''}
[Install]
WantedBy=sockets.target
`;
}

/** Neighbors on the network can send to any address of a host. $0: the proxy's address; $1: the file to write. */
const listClients = String.raw`n=$(podman network inspect podman | sed -n 's/.*"subnet": "\(.*\)".*/\1/p' | grep .) && printf '%s\n' "$0" "$n" > "$1"`;

/** At a shutdown, it stops after its client. */
function serviceUnit(proxy: LocalProxy, client: string): string {
  const { service, unit, host, bridged } = proxy;
  const clients = `RuntimeDirectory=${unit}\nExecStartPre=+${execLine(['sh', '-c', listClients, host, clientsOf(proxy)])}\n`;
  return `# Written by Shoal. Changes are overwritten.
[Unit]
Description=Proxy to the primary of ${service} (Shoal)
Requires=${unit}.socket
After=network.target
Before=${client}
StartLimitIntervalSec=0

[Service]
DynamicUser=yes
WorkingDirectory=${directoryOf(proxy)}
${bridged ? clients : ''}ExecStart=haproxy -db -f haproxy.cfg
Restart=always
RestartSec=500ms

[Install]
WantedBy=multi-user.target
`;
}
