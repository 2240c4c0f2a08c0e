#note The address to bind, and the same as it is written before a port.
listenAddress: "{{ node.listenAddress }}"
<<name>>: "{% if listenAddress contains ':' %}[{{ listenAddress }}]{% else %}{{ listenAddress }}{% endif %}"
