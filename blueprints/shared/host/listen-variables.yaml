#note The address to bind, and the same as it is written before a port. Agents before 0.4.0 have no node.listenAddress.
listenAddress: "{{ node.listenAddress | default: node.address }}"
<<name>>: "{% if listenAddress contains ':' %}[{{ listenAddress }}]{% else %}{{ listenAddress }}{% endif %}"
