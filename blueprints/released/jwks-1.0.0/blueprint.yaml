name: jwks
version: 1.0.0
description: Keeps signing keys in files at fixed paths, for any server that signs or validates tokens

parameters:
  signingKey:
    type: string
    examples: [{ signingKey: login }]
    description: "The keys: { signingKey: NAME }, with `public: true` on nodes that only validate"
  path:
    type: string
    pattern: '^/[^\n]*[^/\n]$'
    expected: the absolute path of a file
    examples: [/etc/jwks/login.json]
    description: File for the public keys, as a JWK Set that everyone may read
  privatePath:
    type: string
    pattern: '^(/[^\n]*[^/\n])?$'
    expected: the absolute path of a file
    default: ""
    description: File for the private key that signs; empty, none
  privateFormat:
    type: string
    enum: [jwks, pem]
    default: jwks
    description: A JWK Set with only that key and its kid, or PKCS#8
  owner:
    type: string
    pattern: "^([a-z_][a-z0-9_-]{0,31})?$"
    expected: a user's name
    default: ""
    description: Owner of the private file; empty, the agent's user
  group:
    type: string
    pattern: "^([a-z_][a-z0-9_-]{0,31})?$"
    expected: a group's name
    default: ""
    description: Group that may read the private file (mode 0640); empty, only its owner may (0600)
  reload:
    type: string
    pattern: "^([A-Za-z0-9][A-Za-z0-9:_.@-]*)?$"
    expected: a systemd unit such as gateway.service
    default: ""
    description: systemd unit that is reloaded after a change, or restarted if it can't reload; empty, none
  url:
    type: string
    pattern: '^(https?://\S+)?$'
    expected: a URL such as http://127.0.0.1:8080/jwks.json
    default: ""
    description: Where the server on this node publishes the keys, so that the agent can confirm them; empty, nowhere

checks: checks.liquid

variables:
  privateText: |-
    {%- assign key = signingKeys[params.signingKey].keys | where: "state", "current" | first -%}
    {%- if params.privateFormat == "pem" %}{{ key.privateKey }}{% else %}{"keys":[{{ key.privateJwk }}]}{% endif -%}
  # What the unit was last reloaded for.
  loaded: |-
    {%- assign set = signingKeys[params.signingKey] -%}
    {{ params.reload }} {{ params.path }} {{ set.keys | map: "kid" | join: " " }}
    {%- if params.privatePath != "" %} {{ params.privatePath }} {{ params.privateFormat }} {{ set.current }}{% endif -%}

steps:
  # A `directory` step would change the mode of a directory that belongs to the server.
  - id: directories
    type: exec
    check:
      [
        sh,
        -c,
        'test -d "${1%/*}/" && test -d "${2%/*}/"',
        sh,
        "{{ params.path }}",
        "{{ params.privatePath | default: params.path }}",
      ]
    command:
      [
        sh,
        -c,
        'umask 022 && mkdir -p "${1%/*}/" "${2%/*}/"',
        sh,
        "{{ params.path }}",
        "{{ params.privatePath | default: params.path }}",
      ]
  - id: public
    type: file
    path: "{{ params.path }}"
    content: |
      {{ signingKeys[params.signingKey].jwks }}
  - id: private
    type: file
    when: params.privatePath != "" and params.group == ""
    path: "{{ params.privatePath }}"
    content: "{{ privateText }}"
    mode: "0600"
    owner: "{{ params.owner }}"
  - id: private-for-group
    type: file
    when: params.privatePath != "" and params.group != ""
    path: "{{ params.privatePath }}"
    content: "{{ privateText }}"
    mode: "0640"
    owner: "{{ params.owner }}"
    group: "{{ params.group }}"
  - id: reload
    type: exec
    when: params.reload != ""
    check: [grep, -qxF, -e, "{{ loaded }}", "{{ service.directory }}/loaded"]
    command:
      - sh
      - -c
      # `try-reload-or-restart` succeeds for a unit that doesn't run, even if the last restart made it fail.
      - |
        systemctl try-reload-or-restart "$1" || exit
        if systemctl is-failed --quiet "$1"; then
          echo "$1 has failed. Start it, or to leave it stopped, run: systemctl reset-failed $1" >&2
          exit 1
        fi
        mkdir -p "$3" && echo "$2" > "$3/loaded"
      - sh
      - "{{ params.reload }}"
      - "{{ loaded }}"
      - "{{ service.directory }}"

process: {}

publishes: |
  {% if params.url != "" %}{{ params.signingKey }} {{ params.url }}{% endif %}
