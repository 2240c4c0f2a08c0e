import { containerIdentifier, type ManifestService, originalNameIn, proxyPort } from '@shoal/common';
import { execLine } from '../container/exec-line.js';
import type { WatchedProxy } from '../model/rendered.js';
import { callsLog, callsSteps } from './calls-steps.js';
import { membersProgram } from './generated/members.js';
import { candidatesFile, findPrimary, haproxyConfig } from './haproxy-files.js';
import { type LocalProxy, localProxies, proxyDirectory, proxyUnitPrefix } from './local-proxy.js';
import { tlsProgram } from './proxy-tls.js';

type Step = ManifestService['steps'][number];

const stepId = ({ service, tls }: WatchedProxy, name: string): string =>
  `proxy.${service}${tls ? '.tls' : ''}.${name}`;

/** The id of the step that starts a proxy. */
export const proxyStartStep = (proxy: WatchedProxy): string => stepId(proxy, 'start');

/** Whether a step writes the nodes that a proxy asks. The proxy reads that file by itself. */
export const isProxyMembersStep = (id: string): boolean => /^proxy\..+\.members$/.test(id);

const directoryOf = ({ unit }: LocalProxy): string => proxyDirectory(unit);
const clientsOf = ({ unit }: LocalProxy): string => `/run/${unit}/clients`;
/** Below /run. The name of a unit can be too long for the path of a socket. */
const socketDirectoryOf = ({ host }: LocalProxy): string => `${proxyUnitPrefix}${host}`;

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

/**
 * The service with the steps and logs of its local proxies. `hostsOf`: the nodes that one asks. `ca`: the cluster's CA
 * for services, as PEM.
 */
export function withProxySteps(
  service: ManifestService,
  hostsOf: (proxy: LocalProxy) => readonly string[],
  ca: string,
): ManifestService {
  const proxies = localProxies(service);
  const [name, { calls }] = [originalNameIn(service), service];
  if (proxies.length === 0 && calls === undefined) return service;
  const { container, unit = '' } = service.process;
  const client = container === undefined ? unit : `${containerIdentifier(name)}.service`;
  const isNewerNeeded = calls !== undefined || proxies.some(({ tls }) => tls);
  const steps: Step[] = [
    ...presetSteps,
    { id: 'proxy.package', type: 'package', name: 'haproxy', ...(isNewerNeeded && { minVersion: '2.4' }) },
    ...proxies.flatMap((proxy) => stepsOf(proxy, client, hostsOf(proxy), ca)),
    ...(calls ? callsSteps(name, client) : []),
  ];
  // Any step may use the address. But a container's proxy may need podman, and only the last step starts the container.
  const at = container === undefined ? 0 : -1;
  const logs = proxies.map(({ service, unit, tls }) => ({
    source: `${tls ? 'tls-' : ''}proxy-${service}`,
    unit: `${unit}.service`,
  }));
  return {
    ...service,
    steps: service.steps.toSpliced(at, 0, ...steps),
    logs: [...service.logs, ...logs, ...(calls ? [callsLog(name)] : [])],
  };
}

/** No file notifies anything: a restart would close all connections. What can change is in `members`. */
function stepsOf(proxy: LocalProxy, client: string, hosts: readonly string[], ca: string): Step[] {
  const { unit, bridged, tls } = proxy;
  const directory = directoryOf(proxy);
  const file = (name: string, path: string, content: string): Step => ({
    id: stepId(proxy, name),
    type: 'file',
    path,
    content,
  });
  const config = haproxyConfig({
    clients: bridged && clientsOf(proxy),
    tls: tls && { ...tls, socket: `/run/${socketDirectoryOf(proxy)}/primary.sock` },
  });
  const program = tls && tlsProgram(tls);
  const others = program
    ? [file('ca', `${directory}/ca.pem`, ca), file('tls', `${directory}/${program.name}`, program.text)]
    : [file('older', `${directory}/haproxy-2.2.cfg`, config.replace(/^ *srvtcpka-.*\n/gm, ''))];
  const running = { type: 'unit', enabled: true, state: 'started' } as const;
  return [
    { id: stepId(proxy, 'directory'), type: 'directory', path: directory },
    file('members', `${directory}/members`, candidatesFile(proxy, hosts)),
    file('pools', `${directory}/members.lua`, membersProgram),
    file('program', `${directory}/find-primary.lua`, findPrimary),
    file('config', `${directory}/haproxy.cfg`, config),
    ...others,
    file('socket', `/etc/systemd/system/${unit}.socket`, socketUnit(proxy)),
    file('unit', `/etc/systemd/system/${unit}.service`, serviceUnit(proxy, client)),
    { id: stepId(proxy, 'listen'), unit: `${unit}.socket`, ...running },
    { id: proxyStartStep(proxy), unit: `${unit}.service`, ...running },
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

/** HAProxy before 2.4 spells its name differently, and can't set the intervals of keepalive probes. */
const startAnyVersion =
  'haproxy -v | grep -q ^HA-Proxy && exec haproxy -db -f haproxy-2.2.cfg; exec haproxy -db -f haproxy.cfg';

/** At a shutdown, it stops after its client. */
function serviceUnit(proxy: LocalProxy, client: string): string {
  const { service, unit, host, bridged, tls } = proxy;
  const start = tls
    ? `RuntimeDirectory=${socketDirectoryOf(proxy)}\nExecStart=haproxy -db -f haproxy.cfg`
    : `SyslogIdentifier=haproxy\nExecStart=sh -c '${startAnyVersion}'`;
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
${bridged ? clients : ''}${start}
Restart=always
RestartSec=500ms

[Install]
WantedBy=multi-user.target
`;
}
