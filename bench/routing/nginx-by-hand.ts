import { type Job, listenPort, ports, tcpPort, tlsPort } from './sites.js';

/** Where Debian has nginx's module for TCP. */
export const streamModule = '/usr/lib/nginx/modules/ngx_stream_module.so';

/** What lets nginx run in the foreground with all its files in its own directory. */
const start = `
daemon off;
${process.getuid?.() === 0 ? 'user root;' : ''}
pid nginx.pid;
error_log error.log warn;
worker_processes 1;
events { worker_connections 4096; }`;
const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
  .map((kind) => `${kind}_temp_path ${kind};`)
  .join(' ');

const plainLog = `
    log_format main '$remote_addr $host [$time_local] "$request" $status $body_bytes_sent "$http_referer" '
        '"$http_user_agent" $request_time $upstream_addr $upstream_status $upstream_response_time';`;
/** What the blueprint also does for each request. */
const extras = `
    log_format main escape=json '{"time":"$time_iso8601","method":"$request_method","path":"$request_uri",'
        '"status":"$status","bytes":"$body_bytes_sent","duration":"$request_time","client":"$remote_addr",'
        '"host":"$host","protocol":"$server_protocol","userAgent":"$http_user_agent","referer":"$http_referer",'
        '"pool":"$proxy_host","upstream":"$upstream_addr","upstreamStatus":"$upstream_status",'
        '"contentType":"$upstream_http_content_type","contentLength":"$upstream_http_content_length",'
        '"upstreamBytes":"$upstream_response_length","completed":"$request_completion",'
        '"upstreamDuration":"$upstream_response_time","requestId":"$request_id"}';
    proxy_set_header X-Real-IP $remote_addr;
    proxy_set_header X-Request-ID $request_id;
    proxy_set_header Forwarded "";
    proxy_set_header X-Forwarded-Prefix "";
    proxy_buffer_size 32k;
    proxy_buffers 8 32k;`;

/**
 * What an operator would write for the job, following nginx's manual. Its own checks are passive. `withExtras`:
 * also a JSON log, request IDs, X-Real-IP, room for large headers, and no Forwarded or X-Forwarded-Prefix from clients.
 */
export function nginxByHand({ address, nodes, outside, more, pem }: Job, withExtras: boolean): string {
  const upstream = (
    name: string,
    port: number,
    { hosts = nodes, first = '', last = 'keepalive 64;' } = {},
  ): string =>
    `upstream ${name} { ${first} ${hosts.map((host) => `server ${host}:${port} max_fails=2;`).join(' ')} ${last} }`;
  const secure = pem ? `listen ${address}:${tlsPort} ssl http2;` : '';
  const server = (name: string, body: string): string =>
    `server { listen ${address}:${listenPort}; ${secure} server_name ${name}.example; ${body} }`;
  const web = ['shop', 'blog', 'docs', ...more];
  return `load_module ${streamModule};
${start}
http {
    ${temporary}
    server_tokens off;
    server_names_hash_bucket_size 128;
    keepalive_requests 100000;
    ${withExtras ? extras : plainLog}
    access_log access.log main;
    ${pem ? `ssl_certificate ${pem}; ssl_certificate_key ${pem}; ssl_protocols TLSv1.2 TLSv1.3;` : ''}

    map $http_upgrade $connection_upgrade { default upgrade; "" ""; }
    proxy_http_version 1.1;
    proxy_set_header Host $host;
    proxy_set_header Connection $connection_upgrade;
    proxy_set_header Upgrade $http_upgrade;
    proxy_set_header X-Forwarded-For $remote_addr;
    proxy_set_header X-Forwarded-Proto $scheme;
    proxy_set_header X-Forwarded-Host $host;
    proxy_set_header X-Forwarded-Port $server_port;
    proxy_connect_timeout 1s;
    proxy_next_upstream error timeout http_502 http_503 http_504;
    proxy_next_upstream_tries 3;

    map $cookie_node $sticky { default $cookie_node; "" $request_id; }
    map $cookie_node $set_sticky { default ""; "" "node=$request_id; Path=/; HttpOnly"; }
    split_clients $request_id $canary { 90% shop; * blog; }

    ${web.map((name) => upstream(name, ports.web)).join('\n    ')}
    ${upstream('identity', ports.identity, { first: 'hash $sticky consistent;' })}
    ${upstream('chat', ports.chat[0])}
    ${upstream('grpc', ports.grpc[0])}
    ${upstream('legacy', ports.legacy[0], { hosts: [outside] })}

    ${server('default', 'location = /healthz { return 200; } location / { return 404; }')}
    ${web.map((name) => server(name, `location / { proxy_pass http://${name}; }`)).join('\n    ')}
    ${server(
      'login',
      `absolute_redirect off;
        location = / { return 302 /identity; }
        location /identity { add_header Set-Cookie $set_sticky; proxy_pass http://identity; }`,
    )}
    ${server('chat', 'location / { proxy_read_timeout 1h; proxy_pass http://chat; }')}
    ${server('grpc', 'location / { grpc_pass grpc://grpc; }')}
    ${server('legacy', 'location / { proxy_pass http://legacy; }')}
    ${server('canary', 'location / { proxy_pass http://$canary; }')}
    ${server('www', 'return 301 https://shop.example$request_uri;')}
}
stream {
    ${upstream('database', ports.database[0], { last: '' })}
    server { listen ${address}:${tcpPort}; proxy_pass database; }
}
`;
}

/** Backends that are as fast as possible: each answers with its port and the forwarded host. `more`: other servers. */
export function nginxAsBackends(addresses: readonly string[], more: string): string {
  const all = [ports.web, ports.identity, ports.chat[0], ports.grpc[0], ports.database[0], ports.legacy[0]];
  const listen = addresses.flatMap((address) => all.map((port) => `listen ${address}:${port};`));
  return `${start}
http {
    ${temporary}
    access_log off;
    keepalive_requests 1000000;
    server { ${listen.join(' ')} return 200 "$server_port $http_x_forwarded_host"; }
    ${more}
}
`;
}
