# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: nginx
version: 1.0.0
description: nginx as web server or reverse proxy

parameters:
  port:
    type: integer
    minimum: 1
    maximum: 65535
    default: 80
    description: TCP port to listen on
  listenOn:
    type: string
    enum: [all, node]
    default: all
    description: Listen on all addresses of the host, or only on the node's own (its gossip address)
  serverName:
    type: string
    pattern: "^[^;{}]+$"
    default: _
    description: Host names that are served, as in nginx's server_name
  body:
    type: string
    default: ""
    description: Content of the page at /, when neither root nor upstreams are given
  root:
    type: string
    pattern: "^(/[^;{}]*)?$"
    default: ""
    description: Directory whose files are served; empty serves body
  upstreams:
    type: array
    items:
      type: string
      pattern: '^[^;{}\s]+:[0-9]+$'
      expected: an address with a port, such as 10.0.0.5:8080
    default: []
    description: Addresses (host:port) that requests are passed to, in turn; they come before root and body
  memberPort:
    type: integer
    minimum: 0
    maximum: 65535
    default: 0
    description: When not 0, requests are passed to this port of every living member of the cluster as well
  workerProcesses:
    type: string
    pattern: "^(auto|[1-9][0-9]{0,2})$"
    expected: auto, or a number in quotes
    default: auto
    description: Number of worker processes
  workerConnections:
    type: integer
    minimum: 16
    maximum: 1000000
    default: 1024
    description: Connections that each worker may hold
  clientMaxBodySize:
    type: string
    pattern: "^[0-9]+[kKmMgG]?$"
    expected: a size such as 512k or 10m
    default: 1m
    description: Largest request body
  user:
    type: string
    pattern: "^[a-z_][a-z0-9_-]*$"
    default: www-data
    description: User of the worker processes (under systemd; a child process of the agent stays the agent's user)
  extraConfig:
    type: string
    default: ""
    description: Directives for the server block, passed on as they are; nginx itself judges them before anything is touched

variables:
  host: "{% if params.listenOn == 'node' %}{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}{% else %}127.0.0.1{% endif %}"
  config: "{% if supervisor == 'systemd' %}/etc/nginx/nginx.conf{% else %}{{ service.directory }}/nginx.conf{% endif %}"
  # What relative names in the configuration are relative to: Debian's own under systemd.
  prefix: "{% if supervisor == 'systemd' %}/usr/share/nginx/{% else %}{{ service.directory }}/{% endif %}"
  logDirectory: "{% if supervisor == 'systemd' %}/var/log/nginx{% else %}{{ service.directory }}{% endif %}"
  # Under systemd the workers' own user has to read it: the agent's directory is closed to that user.
  webRoot: "{% if supervisor == 'systemd' %}/var/www/shoal-{{ service.name }}{% else %}{{ service.directory }}/www{% endif %}"

steps:
  - id: package
    type: package
    name: nginx
    when: supervisor == 'systemd'
  - id: web-root
    type: directory
    path: "{{ webRoot }}"
  - id: index
    type: file
    path: "{{ webRoot }}/index.html"
    content: "{{ params.body }}"
  - id: config
    type: file
    path: "{{ config }}"
    template: nginx.conf.liquid
    validate: [nginx, -t, -q, -p, "{{ prefix }}", -c, "{{ staged }}"]
    notify: reload
  - id: unit
    type: unit
    unit: nginx.service
    enabled: true
    state: started
    when: supervisor == 'systemd'
  - id: run
    type: service
    validate: [nginx, -t, -q, -p, "{{ prefix }}", -c, "{{ config }}"]

process:
  unit: nginx.service
  command: [nginx, -p, "{{ prefix }}", -c, "{{ config }}"]
  reloadSignal: SIGHUP
  stopSignal: SIGQUIT
  stopTimeout: 15s

health:
  # The digest proves that the workers run with this very configuration: those of another one answer 404.
  url: "http://{{ host }}:{{ params.port }}/healthz/{{ files.config.digest }}"
  interval: 2s
  healthyFor: 2s
  deadline: 30s

metrics:
  - type: nginx-stub-status
    url: "http://{{ host }}:{{ params.port }}/.shoal/status"

logs:
  - source: access
    file: "{{ logDirectory }}/access.log"
    parser: json
    traffic: { status: status, seconds: duration, refused: refused }
  - source: error
    file: "{{ logDirectory }}/error.log"
    parser: nginx-error
