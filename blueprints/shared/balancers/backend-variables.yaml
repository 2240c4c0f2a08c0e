# The files and host names that backends use, one on each line.
backendFiles: |-
  {% for pair in params.backends %}{% if pair[1].tls.clientCertificate %}{{ pair[1].tls.clientCertificate }}
  {% endif %}{% if pair[1].tls.ca contains "/" %}{{ pair[1].tls.ca }}
  {% endif %}{% endfor %}
backendHosts: |-
  {% for pair in params.backends %}{% if pair[1].servers %}{% for server in pair[1].servers %}{{ server.address | split: ":" | first }}
  {% endfor %}{% endif %}{% endfor %}
clientCaPath: "{% if params.clientCa contains '-----BEGIN' %}{{ ownClientCa }}{% else %}{{ params.clientCa }}{% endif %}"
clientCaFiles: |-
  {{ params.sites | map: "clientCa" | compact | push: clientCaPath | uniq | join: "\n" | strip }}
systemCa: "{% if facts.osFamily == 'redhat' %}/etc/pki/tls/certs/ca-bundle.crt{% else %}/etc/ssl/certs/ca-certificates.crt{% endif %}"
compressedTypes: text/plain text/css text/csv text/javascript text/xml application/javascript application/json application/xml application/rss+xml application/atom+xml image/svg+xml
# Empty if the agent can't be asked about releases.
releasedServices: "{% if service.releases %}{{ params.compiled.services | join: ' ' }}{% endif %}"
