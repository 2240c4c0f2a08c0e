#note Needs the variables tls, tcpPorts, listenAddress and host.
- name: http
  port: "{{ params.listenPort }}"
  address: &listen "{% if params.listenOn == 'node' %}{{ listenAddress }}{% endif %}"
- name: https
  port: "{{ params.tlsPort }}"
  address: *listen
  when: tls != ''
- name: health
  port: "{{ params.healthPort }}"
  address: *listen
  when: params.healthPort > 0
- name: tcp
  port: "{{ tcpPorts }}"
  address: *listen
  when: params.tcp.size > 0
- name: admin
  port: "{{ params.adminPort }}"
  address: "{{ host }}"
