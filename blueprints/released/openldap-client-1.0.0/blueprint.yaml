# yaml-language-server: $schema=../../docs/schemas/blueprint.schema.json
name: openldap-client
version: 1.0.0
description: Keeps the list of a directory's servers and their CA in files, for applications
checks: checks.liquid

parameters:
  service:
    type: string
    pattern: "^[A-Za-z0-9][A-Za-z0-9-]{0,62}$"
    expected: a service's name
    examples: [directory]
    description: The service with the blueprint openldap
  certificate:
    type: string
    examples: [{ certificate: application }]
    description: Any certificate from the cluster's CA except the directory's own. Only its CA is used
  tlsPort:
    { type: integer, minimum: 1, maximum: 65535, default: 636, description: The servers' port for ldaps }
  suffix:
    type: string
    pattern: "^[^\\r\\n]*$"
    expected: a name such as dc=example,dc=org
    default: ""
    description: The default base of searches

variables:
  config: /etc/shoal-openldap-client/{{ service.name }}
  # Separated by spaces: this host, then its site, then the rest. Hosts of a site choose the same server, so that
  # their writes don't conflict.
  urls: |-
    {%- assign pool = members | serving: params.service, params.tlsPort -%}
    {%- assign own = pool | where: "name", node.name -%}
    {%- assign near = pool | where: "site", node.site -%}
    {%- assign hosts = own | concat: near | concat: pool | map: "host" | uniq -%}
    {%- for host in hosts -%}
    ldaps://{% if host contains ":" %}[{{ host }}]{% else %}{{ host }}{% endif %}:{{ params.tlsPort }}
    {%- unless forloop.last %} {% endunless -%}
    {%- endfor -%}

steps:
  - { id: config, type: directory, path: "{{ config }}" }
  - {
      id: authority,
      type: file,
      path: "{{ config }}/ca.pem",
      content: "{{ certificates[params.certificate].ca }}",
    }
  - { id: ldap-conf, type: file, path: "{{ config }}/ldap.conf", template: ldap.conf.liquid }
  - id: servers
    type: file
    path: "{{ config }}/servers.json"
    content: |
      { "urls": {{ urls | split: " " | json }}, "caFile": "{{ config }}/ca.pem", "suffix": {{ params.suffix | json }} }

process: {}
