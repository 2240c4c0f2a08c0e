# yaml-language-server: $schema=../../../docs/schemas/blueprint.schema.json
name: demo-balancer
version: 1.0.0
description: The demo's small HTTP load balancer in Node.js. On real hosts, use haproxy or nginx-lb

parameters:
  service:
    type: string
    refersTo: service
    examples: [web]
    description: The service that gets the requests
  listenPort:
    type: integer
    minimum: 1
    maximum: 65535
    default: 8088
    description: TCP port to listen on, at the node's address
  backendPort:
    type: integer
    minimum: 1
    maximum: 65535
    default: 8080
    description: Port of the service. If unset, it follows the service's own port
  healthPath:
    type: string
    pattern: "^/[!-~]*$"
    expected: a path such as /healthz
    default: /healthz
    description: Requested from each backend every second. No answer or a 5xx takes the backend out

variables:
  origin: "http://{% if node.address contains ':' %}[{{ node.address }}]{% else %}{{ node.address }}{% endif %}:{{ params.listenPort }}"

steps:
  - id: program
    type: file
    path: "{{ service.directory }}/balancer.mjs"
    template: balancer.mjs
    notify: restart
  - id: config
    type: file
    path: "{{ service.directory }}/balancer.json"
    template: balancer.json.liquid
    notify: reload
  - id: run
    type: service

process:
  command: ["{{ nodeBinary }}", "{{ files.program.path }}", "{{ files.config.path }}", "{{ origin }}"]
  reloadSignal: SIGHUP
  stopTimeout: 5s

ports:
  - { name: http, port: "{{ params.listenPort }}", address: "{{ node.address }}" }

health:
  url: "{{ origin }}/.shoal/health/{{ files.config.digest }}"
  healthyFor: 0s

metrics:
  - { type: haproxy, url: "{{ origin }}/.shoal/backends" }

logs:
  - source: access
    stdout: true
    parser: json
    traffic: { status: status, seconds: duration }
