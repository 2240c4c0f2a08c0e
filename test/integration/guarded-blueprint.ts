/** A real nginx that accepts only clients with a certificate from the cluster's CA. */
export const guardedBlueprint = `name: guarded
version: 1.0.0
description: Requires client certificates
parameters:
  certificate: { type: string, description: Its own certificate }
steps:
  - id: config
    type: file
    path: "{{ service.directory }}/nginx.conf"
    content: |
      worker_processes 1;
      daemon off; pid nginx.pid; error_log stderr; events {}
      http {
        access_log off;
        server {
          listen {{ node.address }}:8443 ssl;
          ssl_certificate {{ params.certificate }};
          ssl_certificate_key {{ params.certificate }};
          ssl_client_certificate {{ certificates[params.certificate].caFile }};
          {% if certificates[params.certificate].crlFile %}ssl_crl {{ certificates[params.certificate].crlFile }};{% endif %}
          ssl_verify_client on;
          return 200 "hello $ssl_client_s_dn{% if acme %} {{ acme.thumbprint }}{% endif %}";
        }
        server { listen {{ node.address }}:8080; location = /{{ digest }} { return 200; } }
      }
    validate: [nginx, -t, -e, stderr, -p, "{{ service.directory }}", -c, "{{ staged }}"]
    notify: reload
  - { id: run, type: service }
process:
  command: [nginx, -e, stderr, -p, "{{ service.directory }}", -c, "{{ files.config.path }}"]
  reloadSignal: SIGHUP
health: { url: "http://{{ node.address }}:8080/{{ files.config.digest }}", interval: 100ms, healthyFor: 100ms }
`;
