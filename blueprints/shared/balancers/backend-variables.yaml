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
# The headers that only checkers may set, in lower case. Left out: those with a client's own credentials, and those
# that the load balancer sets or removes anyway.
copiedHeaders: >-
  {%- if ruleKinds contains "forwardAuth" %}
  {%- assign checks = params.sites | map: "forwardAuth" %}
  {%- for site in params.sites %}{% assign own = site.routes | default: nil | map: "forwardAuth" %}{% assign checks = checks | concat: own %}{% endfor %}
  {%- assign others = "authorization cookie forwarded x-real-ip x-request-id x-forwarded-for x-forwarded-proto x-forwarded-host x-forwarded-port x-forwarded-prefix x-forwarded-user x-forwarded-email x-forwarded-groups x-forwarded-method x-forwarded-uri x-original-url x-rewrite-url" | split: " " %}
  {{- checks | compact | map: "copyHeaders" | compact | join: "," | downcase | split: "," | uniq | reject_exp: "name", "others contains name" | join: " " }}
  {%- endif %}
