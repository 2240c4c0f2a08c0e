- name: drill
  description: Restore the newest backup of this node's files into a scratch copy, check it, and remove it
  command:
    - sh
    - -c
    - |
      {% if params.offSite.url -%}
      if [ $# = 0 ]; then set -- drill; else set -- restore-copy "$1"; fi
      exec systemd-run --quiet --scope -p CPUWeight=10 nice ionice -c3 /usr/local/sbin/off-site-{{ service.name }} "$@"
      {%- else -%}
      echo "{{ service.name }} has no backups of its files"; exit 69
      {%- endif %}
    - sh
  timeout: 24h
