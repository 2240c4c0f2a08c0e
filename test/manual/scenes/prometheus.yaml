setup: |
  mkdir -p /etc/prometheus
  echo prometheus:x:0:0::/:/bin/false >> /etc/passwd
skip:
  /usr/share/doc: needs the installed package
  systemctl reload: needs Prometheus, which prometheus.test.ts runs
  promtool: needs Prometheus, which prometheus.test.ts runs
