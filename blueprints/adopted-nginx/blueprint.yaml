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
    #include shared/adopted/files-schema.yaml
    examples: [{ /etc/nginx/example: "" }]
    description: Configuration files by path. A file that you remove here is removed from the host
  #include shared/adopted/parameters.yaml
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

#include shared/adopted/supervision.yaml

logs:
  - source: access
    file: "{{ params.accessLogs | join: '\n' }}"
    parser: combined
    traffic: { status: status }
  - source: error
    file: "{{ params.errorLogs | join: '\n' }}"
    parser: nginx-error
