# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: adopted-nginx
version: 1.0.0
description: nginx that was already running on the host, with its own configuration files (shoal host adopt)

parameters:
  unit:
    type: string
    pattern: '^[A-Za-z0-9][A-Za-z0-9:_.@\\-]*\.service$'
    expected: a systemd unit such as nginx.service
    default: nginx.service
    description: The systemd unit that runs it
  files:
    type: object
    minProperties: 1
    propertyNames: { pattern: "^/", expected: an absolute path }
    additionalProperties:
      type: [string, object]
      additionalProperties: false
      properties:
        content: { type: string }
        link: { type: string, minLength: 1 }
        mode: { type: string, pattern: "^0?[0-7]{3}$", expected: 'permissions in quotes, such as "0640"' }
        encoding: { type: string, enum: [latin1] }
        lineEnds: { type: string, enum: [crlf] }
    examples: [{ /etc/nginx/example: "" }]
    description: Configuration files by path. A file that you remove here is removed from the host
  secrets:
    type: object
    additionalProperties: { type: string }
    secret: true
    default: {}
    description: Values for @shoal-secret(KEY) in the files
  overwrite:
    type: boolean
    default: false
    description: Replace the files of a host that gets this service for the first time, even if they differ
  health:
    type: string
    pattern: '^(https?://\S+|tcp://\S+:[0-9]+)?$'
    expected: a URL with http, https or tcp
    default: ""
    description: URL of the health check. If empty, only the process is monitored and probes aren't used
  probes:
    type: array
    maxItems: 20
    items: { type: string, pattern: '^https?://\S+$', expected: a URL }
    default: []
    description: URLs that must return 2xx or 3xx after a change
  accessLogs:
    type: array
    items: { type: string, pattern: "^/", expected: an absolute path }
    default: []
    description: Access logs. Lines that start in the format combined count as requests
  errorLogs:
    type: array
    items: { type: string, pattern: "^/", expected: an absolute path }
    default: []
    description: Error logs

steps:
  - id: files
    type: adopted
    program: nginx
    files: "{{ params.files | json }}"
    secrets: "{{ params.secrets | json }}"
    overwrite: "{{ params.overwrite }}"
  - id: run
    type: service

process:
  unit: "{{ params.unit }}"

drain:
  on: restart

health:
  url: "{{ params.health }}"
  probes: ["{{ params.probes | join: '\n' }}"]
  deadline: 15s

logs:
  - source: access
    file: "{{ params.accessLogs | join: '\n' }}"
    parser: combined
    traffic: { status: status }
  - source: error
    file: "{{ params.errorLogs | join: '\n' }}"
    parser: nginx-error
