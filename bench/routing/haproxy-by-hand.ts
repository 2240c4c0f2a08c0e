import { type Job, listenPort, ports, tcpPort, tlsPort } from './sites.js';

/** What the blueprint also does for each request. */
const extras = `
    unique-id-format %[uuid()]
    unique-id-header X-Request-ID
    capture response header Content-Type len 40
    capture response header Content-Length len 20
    log-format '{"time":"%[date,utime(%Y-%m-%dT%H:%M:%SZ)]","method":"%HM","path":"%[capture.req.uri,json(utf8s)]","status":"%ST","bytes":"%B","ms":"%Ta","client":"%ci","host":"%[capture.req.hdr(0),json(utf8s)]","protocol":"%HV","userAgent":"%[capture.req.hdr(1),json(utf8s)]","referer":"%[capture.req.hdr(2),json(utf8s)]","pool":"%b","upstream":"%si:%sp","retries":"%rc","ended":"%ts","contentType":"%[capture.res.hdr(0),json(utf8s)]","contentLength":"%[capture.res.hdr(1),json(utf8s)]","held":"%[var(txn.held)]","requestId":"%ID"}'
    http-request set-header X-Real-IP %[src]
    http-request del-header Forwarded
    http-request del-header X-Forwarded-Prefix
    http-request deny deny_status 413 if { req.body_size gt 1048576 }`;

/**
 * What an operator would write for the job, following HAProxy's manual. `withExtras`: also a JSON log, request
 * IDs, X-Real-IP, a limit for bodies, room for large headers, and no Forwarded or X-Forwarded-Prefix from clients.
 */
export function haproxyByHand({ address, nodes, outside, more, pem }: Job, withExtras: boolean): string {
  const servers = (port: number, options = (_name: string): string => ''): string =>
    nodes.map((node, index) => `    server s${index} ${node}:${port} ${options(`s${index}`)}`).join('\n');
  const web = ['shop', 'blog', 'docs', ...more];
  return `
global
    log stdout format raw local0 info
    maxconn 4000
    nbthread 1
    ${withExtras ? 'tune.bufsize 32768' : ''}

defaults
    mode http
    log global
    option dontlognull
    timeout connect 1s
    timeout client 60s
    timeout server 30s
    timeout http-request 10s
    timeout tunnel 1h
    retries 2
    option redispatch 1
    retry-on conn-failure empty-response response-timeout 502 503 504
    balance roundrobin
    default-server check inter 1s fall 3 rise 1

frontend web
    bind ${address}:${listenPort}
    ${pem ? `bind ${address}:${tlsPort} ssl crt ${pem} alpn h2,http/1.1` : ''}
    capture request header Host len 200
    capture request header User-Agent len 200
    capture request header Referer len 200
    ${withExtras ? extras : 'option httplog'}
    monitor-uri /healthz
    http-request set-header X-Forwarded-For %[src]
    http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]
    http-request set-header X-Forwarded-Host %[req.hdr(Host)]
    http-request set-header X-Forwarded-Port %[dst_port]
    http-request disable-l7-retry if METH_POST
    http-request set-var(txn.host) req.hdr(Host),field(1,:),lower
    http-request redirect prefix https://shop.example code 301 if { var(txn.host) -m str www.example }
    http-request redirect location /identity if { var(txn.host) -m str login.example } { path / }
    use_backend identity if { var(txn.host) -m str login.example } { path_beg /identity }
    use_backend shop.example if { var(txn.host) -m str canary.example } { rand(100) lt 90 }
    use_backend blog.example if { var(txn.host) -m str canary.example }
    # The other backends have their site's name, so the number of sites doesn't matter.
    use_backend %[var(txn.host)]
    default_backend unknown

backend unknown
    http-request return status 404

${web.map((name) => `backend ${name}.example\n${servers(ports.web)}\n`).join('\n')}
backend identity
    cookie node insert indirect nocache httponly
${servers(ports.identity, (name) => `cookie ${name}`)}

backend chat.example
${servers(ports.chat[0])}

backend grpc.example
${servers(ports.grpc[0], () => 'proto h2')}

backend legacy.example
    server outside ${outside}:${ports.legacy[0]}

listen database
    mode tcp
    option tcplog
    retry-on conn-failure
    bind ${address}:${tcpPort}
${servers(ports.database[0])}
`;
}
