addresses: |
  {% assign own = params.sites | map: "tls" | compact %}
  {% if <<hasCertificate>> %}{% assign shared = true %}{% endif %}
  {% for site in params.sites %}{% for name in site.hosts %}{% unless name contains "*" %}
  {% if site.tls or shared %}https://{{ name }}:{{ params.tlsPort }}{% else %}http://{{ name }}:{{ params.listenPort }}{% endif %}
  {% endunless %}{% endfor %}{% endfor %}
  {% if params.service != "" or params.sites.size == 0 %}
  {% if shared or own.size > 0 %}https://{{ host }}:{{ params.tlsPort }}{% endif %}
  {% if params.listenPort > 0 %}http://{{ host }}:{{ params.listenPort }}{% endif %}
  {% endif %}
  {% for entry in params.tcp %}{{ host }}:{{ entry.listenPort }}
  {% endfor %}
