config: "{% if supervisor == 'systemd' %}/etc/nginx/<<name>>.conf{% else %}{{ service.directory }}/nginx.conf{% endif %}"
pidFile: "{% if supervisor == 'systemd' %}/run/<<name>>.pid{% else %}{{ service.directory }}/nginx.pid{% endif %}"
# What relative names in the configuration are relative to: Debian's own under systemd.
prefix: "{% if supervisor == 'systemd' %}/usr/share/nginx/{% else %}{{ service.directory }}/{% endif %}"
logDirectory: "{% if supervisor == 'systemd' %}/var/log/nginx{% else %}{{ service.directory }}{% endif %}"
