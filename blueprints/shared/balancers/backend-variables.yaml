# The files and host names that backends use, one on each line.
backendFiles: |-
  {% for pair in params.backends %}{% if pair[1].tls.clientCertificate %}{{ pair[1].tls.clientCertificate }}
  {% endif %}{% if pair[1].tls.ca contains "/" %}{{ pair[1].tls.ca }}
  {% endif %}{% endfor %}
backendHosts: |-
  {% for pair in params.backends %}{% if pair[1].servers %}{% for server in pair[1].servers %}{{ server.address | split: ":" | first }}
  {% endfor %}{% endif %}{% endfor %}
ruleKinds: |-
  #include shared/balancers/rule-kinds.liquid of="params.sites" into="kinds"
  {{- kinds }}
clientCaPath: "{% if params.clientCa contains '-----BEGIN' %}{{ ownClientCa }}{% else %}{{ params.clientCa }}{% endif %}"
clientCaFiles: |-
  {{ params.sites | map: "clientCa" | compact | push: clientCaPath | uniq | join: "\n" | strip }}
systemCa: "{% if facts.osFamily == 'redhat' %}/etc/pki/tls/certs/ca-bundle.crt{% else %}/etc/ssl/certs/ca-certificates.crt{% endif %}"
