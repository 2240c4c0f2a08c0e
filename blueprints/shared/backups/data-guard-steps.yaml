#note Manifests only have the steps with exactly this condition if the service has data.
- {
    id: data-guard-home,
    type: directory,
    path: "/etc/shoal-data/{{ service.name }}",
    when: params.offSite.isGuarded,
  }
- id: data-guard-settings
  type: file
  path: /etc/shoal-data/{{ service.name }}/settings
  when: params.offSite.isGuarded
  content: |
    service={{ service.name }}
    unit=<<unit>>
    mode={{ params.offSite.restore }}
    had_data={{ params.offSite.hadData | default: false }}
    has_backups={% if params.offSite.url %}true{% else %}false{% endif %}
- id: data-guard-paths
  type: file
  path: /etc/shoal-data/{{ service.name }}/paths
  template: data-paths.liquid
  when: params.offSite.isGuarded
- id: data-guard
  type: file
  path: /etc/shoal-data/{{ service.name }}/guard
  when: params.offSite.isGuarded
  content: |
    #include shared/backups/data-guard.sh
