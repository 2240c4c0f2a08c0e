# The services that get HTTP requests. Empty if the agent can't be asked about releases, for example an older one.
releasedServices: >-
  {%- if service.releases %}
  {%- capture names %}{{ params.service }} {{ params.paths | map: "service" | join: " " }}
  {%- for site in params.sites %}{% assign routes = site.routes | default: nil | push: site %}
  {%- for route in routes %}{% if route.backend %} {{ params.backends[route.backend].service | default: "" }}{% endif %}
  {%- if route.split %}{% for share in route.split %} {{ params.backends[share[0]].service | default: "" }}{% endfor %}{% endif %}
  {%- endfor %}{% endfor %}
  {%- endcapture %}
  {{- names | normalize_whitespace | strip | split: " " | uniq | join: " " }}
  {%- endif %}
