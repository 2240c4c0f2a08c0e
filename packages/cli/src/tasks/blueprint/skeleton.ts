import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { builtinBlueprintsDir } from '@shoal/common';

const installed = '/usr/share/doc/shoal/docs/schemas';

/** The directory of the JSON Schemas for editors: of the installed package, or of the repository. */
function schemasDir(): string {
  return existsSync(installed) ? installed : join(dirname(builtinBlueprintsDir()), 'docs', 'schemas');
}

/** The files of a sample blueprint, by path: a small HTTP server that runs under both supervisors. */
export function skeleton(name: string): Readonly<Record<string, string>> {
  return {
    'blueprint.yaml': definition(name),
    'templates/server.mjs': program,
    'templates/server.json.liquid': configuration,
    'templates/unit.service.liquid': unit,
  };
}

/** Not used by the demo or the built-in blueprints. */
const defaultPort = 8800;

function definition(name: string): string {
  return `# yaml-language-server: $schema=${join(schemasDir(), 'blueprint.schema.json')}
# docs/reference/blueprints.md describes all settings. Check this blueprint with: shoal blueprint lint ${name}
name: ${name}
# A version can't be changed once it is uploaded. Raise it with each change.
version: 0.1.0
description: A small HTTP server, as a starting point

# Settings for specs. Each is a JSON Schema with a description. Without a default, it is required.
parameters:
  port:
    type: integer
    minimum: 1
    maximum: 65535
    default: ${defaultPort}
    description: TCP port to listen on
  listenOn:
    type: string
    enum: [node, all]
    default: node
    description: Listen only on the node's own (gossip) address, or on all addresses of the host
  body:
    type: string
    default: "hello\\n"
    description: Answer to every request

# Values that are used in several places.
variables:
  unitName: "{{ service.name }}.service"
  # In a URL, an IPv6 address needs brackets.
  host: "{% if params.listenOn == 'all' %}127.0.0.1{% elsif node.listenAddress contains ':' %}[{{ node.listenAddress }}]{% else %}{{ node.listenAddress }}{% endif %}"
  # The unit's user has no access to the agent's own directory.
  directory: "{% if supervisor == 'systemd' %}/opt/{{ service.name }}{% else %}{{ service.directory }}{% endif %}"

# Steps run in this order. Each is checked, applied if needed, and checked again. If a later step fails, it is rolled back.
steps:
  - id: directory
    type: directory
    when: supervisor == 'systemd'
    path: "{{ directory }}"
  - id: program
    type: file
    path: "{{ directory }}/server.mjs"
    template: server.mjs
    # Runs before anything on the host is changed.
    validate: ["{{ nodeBinary }}", --check, "{{ staged }}"]
    notify: restart
  - id: config
    type: file
    path: "{{ directory }}/server.json"
    template: server.json.liquid
    # Readable only by its owner, because parameters can be secrets. The unit passes it to the service's user.
    mode: "0600"
    validate: ["{{ nodeBinary }}", -e, "JSON.parse(fs.readFileSync(process.argv[1]))", "{{ staged }}"]
    notify: restart
  # With systemd, the service is a unit. With the process supervisor, the agent runs the command itself.
  - id: unit-file
    type: file
    when: supervisor == 'systemd'
    path: "/etc/systemd/system/{{ unitName }}"
    template: unit.service.liquid
    validate: [systemd-analyze, verify, "{{ staged }}"]
    notify: restart
  - id: unit
    type: unit
    when: supervisor == 'systemd'
    unit: "{{ unitName }}"
    enabled: true
    state: started
  # Always the last step: start or reload the process so that it uses the files above.
  - id: run
    type: service

process:
  unit: "{{ unitName }}"
  command: ["{{ nodeBinary }}", "{{ files.program.path }}", "{{ files.config.path }}"]
  stopTimeout: 10s

# Ports that the service listens on. Before a change, Shoal checks that nothing else uses them.
ports:
  - name: http
    port: "{{ params.port }}"
    address: "{% if params.listenOn == 'node' %}{{ node.listenAddress }}{% endif %}"

health:
  # The digest proves that this exact configuration is active: with another one, the process answers 404.
  url: "http://{{ host }}:{{ params.port }}/healthz/{{ files.config.digest }}"
  deadline: 30s

logs:
  - source: access
    when: supervisor == 'process'
    stdout: true
    parser: json
    # Request, error and latency metrics are taken from this log.
    traffic: { status: status, seconds: seconds }
  - source: access
    when: supervisor == 'systemd'
    unit: "{{ unitName }}"
    parser: json
    traffic: { status: status, seconds: seconds }
`;
}

const program = `// Replace this with the program that the blueprint should run.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const { port, address, body, digest } = JSON.parse(readFileSync(process.argv[2], 'utf8'));

const server = createServer((request, response) => {
  const began = process.hrtime.bigint();
  response.on('finish', () => {
    const seconds = Number(process.hrtime.bigint() - began) / 1e9;
    const { method, url } = request;
    if (!url.startsWith('/healthz/')) console.log(JSON.stringify({ method, url, status: response.statusCode, seconds }));
  });
  if (request.url.startsWith('/healthz/')) response.statusCode = request.url === '/healthz/' + digest ? 200 : 404;
  response.end(body);
});
// Without an address, listen on all.
server.listen(port, address || undefined);
process.on('SIGTERM', () => server.close(() => process.exit(0)));
`;

const configuration = `{
  "port": {{ params.port }},
  "address": {% if params.listenOn == 'node' %}{{ node.listenAddress | json }}{% else %}""{% endif %},
  "body": {{ params.body | json }},
  "digest": "{{ digest }}"
}
`;

const unit = `[Unit]
Description={{ service.name }}, run by Shoal
# Keep trying, for example until a database is up.
StartLimitIntervalSec=0

[Service]
# A temporary user that exists only while the service runs.
DynamicUser=yes
# systemd reads the file as root and passes it to this user only.
LoadCredential=server.json:{{ files.config.path }}
ExecStart={{ nodeBinary }} {{ files.program.path }} \${CREDENTIALS_DIRECTORY}/server.json
Restart=on-failure
RestartSec=2
# Every request is logged. By default, journald drops more than 10,000 lines in 30 seconds.
LogRateLimitIntervalSec=0

[Install]
WantedBy=multi-user.target
`;
