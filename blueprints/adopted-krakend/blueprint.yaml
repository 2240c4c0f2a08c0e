# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: adopted-krakend
version: 1.1.0
kind: adopted
description: KrakenD that was already running on the host, with its own configuration files (shoal host adopt)

parameters:
  unit:
    type: string
    pattern: '^[A-Za-z0-9][A-Za-z0-9:_.@\\-]*\.service$'
    expected: a systemd unit such as krakend.service
    default: krakend.service
    description: The systemd unit that runs it
  files:
    #include shared/adopted/files-schema.yaml
    examples: [{ /etc/krakend/example: "" }]
    description: Configuration files by path. A file that you remove here is removed from the host
  #include shared/adopted/parameters.yaml
  statsUrl:
    type: string
    pattern: '^(http://\S+)?$'
    expected: a URL such as http://127.0.0.1:8090/__stats
    default: ""
    description: The page of its telemetry/metrics, from which the agent reads the figures of endpoints and backends

steps:
  - id: files
    type: adopted
    program: krakend
    files: "{{ params.files | json }}"
    secrets: "{{ params.secrets | json }}"
    overwrite: "{{ params.overwrite }}"
  - id: run
    type: service

#include shared/adopted/supervision.yaml

metrics:
  - type: krakend
    url: "{{ params.statsUrl }}"
    when: params.statsUrl != ''

logs:
  - source: access
    unit: "{{ params.unit }}"
    parser: krakend
    traffic: { status: status, seconds: seconds }
