import { callHoldSeconds, proxyPort, sha256 } from '@shoal/common';
import type { CallLink } from '../model/rendered.js';
import { callsProgram } from './calls-program.js';
import { grpcStatusProgram, grpcStatusRules } from './generated/grpc-status.js';
import { membersProgram } from './generated/members.js';
import {
  retries,
  unansweredProgram,
  unansweredRules,
  unansweredStreamRules,
} from './generated/unanswered.js';
import { loadMembers, unusedServer } from './members-file.js';

/** A link with what else its configuration depends on. */
export interface ConfiguredLink extends CallLink {
  /** How many servers each of its backends has. */
  readonly places: number;
  /** With `tls`. */
  readonly caFile?: string;
  /** For a container: the networks that may connect, since neighbors can send to any address of a host. */
  readonly clients?: readonly string[];
}

/** The files of a caller's proxy, by name. HAProxy must start in their directory. */
export interface CallsConfig {
  readonly files: Readonly<Record<string, string>>;
  /** One for each link. The names change with everything that needs a reload. */
  readonly frontends: readonly string[];
}

/** The file with the members of all links. */
export const poolsFile = 'pools';

/** How long a client may stay silent before the server is expected to speak first, in milliseconds. */
const silenceMs = 250;

const isUpload = '{ req.hdr(Transfer-Encoding) -m found } || { var(txn.size) -m int gt 16384 }';

/** The start of the names of a link's backends. */
export const poolOf = ({ name, bridged }: CallLink): string => (bridged ? `${name}:bridge` : name);

/** `status`: host:port for its statistics. `runDirectory`: where it may create a socket. */
export function callsConfig(
  links: readonly ConfiguredLink[],
  status: string,
  runDirectory: string,
): CallsConfig {
  const head = headOf(status, runDirectory);
  const sections = links.map((link) => {
    const text = frontendOf(link) + backendsOf(link);
    const programs = membersProgram + callsProgram + unansweredProgram + grpcStatusProgram;
    const digest = sha256(head + programs + text).slice(0, 12);
    return { frontend: `${poolOf(link)}.${digest}`, text };
  });
  const body = sections.map(({ frontend, text }) => `\nfrontend ${frontend}\n${text}`).join('');
  return {
    files: {
      'unanswered.lua': unansweredProgram,
      'grpc-status.lua': grpcStatusProgram,
      'members.lua': membersProgram,
      'calls.lua': callsProgram,
      'haproxy.cfg': head + body,
      routes: links
        .map(({ host, bridged }) => (bridged ? `route replace local ${host} dev lo\n` : ''))
        .join(''),
    },
    frontends: sections.map(({ frontend }) => frontend),
  };
}

function headOf(status: string, runDirectory: string): string {
  return `# Written by Shoal. Changes are overwritten.
global
    nbthread 1
    maxconn 8000
    no strict-limits
    # Requests that may be retried have to fit.
    tune.bufsize 32768
    lua-load unanswered.lua
    lua-load grpc-status.lua
${indented(loadMembers(poolsFile))}    lua-load calls.lua
.if version_before(2.5)
    stats socket ${runDirectory}/reload.sock mode 600 level user expose-fd listeners
.endif

defaults
    timeout connect 1s
    # Callers have their own time limits.
    timeout client 24d
    timeout server 24d
    retries ${retries}
    option redispatch 1
    balance roundrobin
    # A host that is gone doesn't answer these probes.
    option srvtcpka
    srvtcpka-idle 1s
    srvtcpka-intvl 1s
    srvtcpka-cnt 3
    # Idle connections should end before servers close them: a POST on a closed one fails.
    default-server pool-purge-delay 1s

frontend status
    mode http
    bind ${status}
    timeout client 10s
    http-request lua.read-members
    stats uri /
    stats show-legends
`;
}

function logFormat({ service, protocol }: CallLink): string {
  const common = `"time":"%[date,utime(%Y-%m-%dT%H:%M:%SZ)]","service":"${service}","upstream":"%si:%sp","duration":"%[date(0,ms),sub(txn.began)]e-3","bytes":"%B","retries":"%rc","ended":"%ts"`;
  if (protocol === 'tcp') return `{${common},"protocol":"TCP"}`;
  // A frontend has one format. The prefix keeps a TCP connection from having a field "status".
  const prefix = protocol === undefined ? '%{-M}[var(txn.prefix)]' : '';
  return `{${common},"${prefix}status":"%ST","method":"%[capture.req.method]","path":"%[capture.req.uri,json(utf8s)]","contentType":"%[capture.res.hdr(0),json(utf8s)]","contentLength":"%[capture.res.hdr(1),json(utf8s)]","grpcStatus":"%[var(txn.grpc),json(utf8s)]","held":"%[var(txn.held)]"}`;
}

function frontendOf(link: ConfiguredLink): string {
  const { host, protocol, clients } = link;
  const pool = poolOf(link);
  const began = 'set-var(txn.began) date(0,ms)';
  const tcp = [`tcp-request content ${began}`];
  const detect = [
    `tcp-request inspect-delay ${link.speaksHttp ? '24d' : `${silenceMs}ms`}`,
    'acl is_http var(sess.http) -m found',
    'tcp-request content accept if is_http',
    // Without a version, "get key" would count as HTTP/0.9.
    'tcp-request content set-var(sess.http) bool(true) if HTTP { req.payload(0,0) -m sub HTTP/1. HTTP/2.0 }',
    'tcp-request content switch-mode http if is_http',
    'tcp-request content accept if is_http',
    'tcp-request content set-var(txn.prefix) str(tcp_)',
    ...tcp,
  ];
  const http = [
    // After a reload, an idle connection gets one more answer, instead of closing under a request.
    'option idle-close-on-response',
    'timeout http-keep-alive 1h',
    'capture response header Content-Type len 40',
    'capture response header Content-Length len 20',
    `http-request ${began}`,
    'http-request set-var(txn.size) req.hdr(Content-Length),add(0)',
    ...(protocol === undefined ? [`use_backend ${pool}.tcp unless is_http`] : []),
    `use_backend ${pool}.h2 if { fc_http_major 2 }`,
    `use_backend ${pool}.stream if { req.hdr(Upgrade) -m found } || ${isUpload}`,
  ];
  return indented([
    `mode ${protocol ?? 'tcp'}`,
    `bind ${host}:${proxyPort}`,
    'log stdout len 32768 format raw local0 info',
    `log-format '${logFormat(link)}'`,
    // A connection can be refused before its client has sent anything, and must still count as failed.
    ...(protocol === 'http' || (protocol === undefined && link.speaksHttp) ? ['option dontlognull'] : []),
    ...(clients ? [`tcp-request connection reject unless { src ${host} ${clients.join(' ')} }`] : []),
    ...(protocol === 'tcp' ? tcp : protocol === 'http' ? http : [...detect, ...http]),
    `default_backend ${pool}.${protocol ?? 'http'}`,
  ]);
}

type Kind = 'http' | 'stream' | 'h2' | 'tcp';

/** The first backend checks the servers, and the others track it. */
function backendsOf(link: ConfiguredLink): string {
  const { protocol } = link;
  const kinds: Kind[] = [
    ...(protocol === 'tcp' ? [] : (['http', 'stream', 'h2'] as const)),
    ...(protocol === 'http' ? [] : (['tcp'] as const)),
  ];
  const checked = `${poolOf(link)}.${kinds[0]}`;
  return kinds
    .map((kind) => {
      const rules = kind === 'tcp' ? tcpRules(link) : httpRules(link, kind);
      return `\nbackend ${poolOf(link)}.${kind}\n${indented([...rules, ...serversOf(link, kind, checked)])}`;
    })
    .join('');
}

/** While no server is up, and in a process that was reloaded away, the program holds a request, or chooses a member anyway. */
function unavailableRules(directive: string, link: CallLink, refusals: readonly string[]): string[] {
  return [
    `${directive} ${directive === 'http-request' ? 'allow' : 'accept'} if { nbsrv gt 0 } !{ stopping }`,
    `${directive} lua.await-member ${poolOf(link)}`,
    ...refusals,
    `${directive} set-dst var(txn.host)`,
    `${directive} set-dst-port var(txn.port)`,
  ];
}

function tcpRules(link: CallLink): string[] {
  return [
    'mode tcp',
    `tcp-request inspect-delay ${callHoldSeconds + 5}s`,
    ...unavailableRules('tcp-request content', link, [
      'tcp-request content reject if { var(txn.refusal) -m found }',
    ]),
  ];
}

function httpRules(link: CallLink, kind: Kind): string[] {
  const { service, tls, hostHeader = tls?.serverName } = link;
  const failure = `no instance of ${service} accepts a connection${tls ? ` with a valid certificate for ${tls.serverName}` : ''}`;
  // Sending these twice may mean more than sending them once. A large body isn't kept for a second attempt.
  const isWrite = '{ method POST PATCH CONNECT LOCK }';
  const hasUnknownSize = '{ method PUT } !{ var(txn.size) -m found }';
  const once = kind === 'http' ? isWrite : `${isWrite} || ${isUpload} || ${hasUnknownSize}`;
  return [
    'mode http',
    // Otherwise a request whose client gave up is logged as answered.
    'option abortonclose',
    'retry-on conn-failure empty-response junk-response',
    `http-error status 503 content-type text/plain string "${failure}\\n"`,
    ...(hostHeader === undefined ? [] : [`http-request set-header Host ${hostHeader}`]),
    `http-request set-var(txn.once) bool(true) if ${once}`,
    'http-request disable-l7-retry if { var(txn.once) -m found }',
    kind === 'http' ? unansweredRules : unansweredStreamRules,
    ...(kind === 'h2' ? [grpcStatusRules] : []),
    ...unavailableRules('http-request', link, [
      'http-request return status 499 if { var(txn.refusal) -m str abandoned }',
      `http-request return status 503 content-type text/plain string "no node serves ${service}\\n" hdr Retry-After 5 if { var(txn.refusal) -m str empty }`,
      `http-request return status 503 content-type text/plain string "no instance of ${service} can be reached\\n" hdr Retry-After 5 if { var(txn.refusal) -m found }`,
    ]),
  ];
}

function serversOf(link: ConfiguredLink, kind: Kind, checked: string): string[] {
  const { places, tls, caFile } = link;
  const options = [
    ...(kind === 'h2' ? ['proto h2'] : []),
    ...(tls ? [`ssl verify required ca-file ${caFile} verifyhost ${tls.serverName}`] : []),
    ...(tls ? [`sni str(${tls.serverName}) check-sni ${tls.serverName}`] : []),
    ...(tls && kind === 'h2' ? ['alpn h2'] : []),
  ];
  // Linux sends no keepalive probes while data is unacknowledged. This limit would also end what a server is slow to read.
  const limit = kind === 'http' || kind === 'h2' ? ' tcp-ut 4s' : '';
  const check = 'check inter 1s fall 3 rise 1 observe layer4 error-limit 2 on-error mark-down disabled';
  const servers = Array.from({ length: places }, (_, index) => {
    const name = `s${index + 1}`;
    const health = checked === `${poolOf(link)}.${kind}` ? check : `track ${checked}/${name}`;
    return `server ${name} ${unusedServer}${limit} ${health}`;
  });
  return [
    'use-server chosen if { var(txn.host) -m found }',
    ...(link.preferSite ? [`use-server %[lua.preferred(${poolOf(link)})] if TRUE`] : []),
    ...(options.length === 0 ? [] : [`default-server ${options.join(' ')}`]),
    ...servers,
    // It keeps no idle connections, because a drain couldn't tell to which instance they lead.
    `server chosen 0.0.0.0:0 weight 0 pool-max-conn 0${limit}`,
  ];
}

const indented = (lines: readonly string[]): string => lines.map((line) => `    ${line}\n`).join('');
