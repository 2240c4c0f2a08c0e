- {
    type: prometheus,
    url: "file:///var/lib/shoal-off-site/{{ service.name }}/metrics",
    when: params.offSite.url,
  }
