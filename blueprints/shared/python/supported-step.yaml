# A file, because a plan on the nodes runs its validation.
- id: supported
  type: file
  path: "{{ service.directory }}/requirements"
  content: "The blueprint <<name>> needs systemd, apt, and Python 3.10 or later.\n"
  validate:
    - sh
    - -c
    - >-
      test "$0" = systemd && test -x /usr/bin/apt-get &&
      ! /usr/bin/python3 -V 2>&1 | grep -q '^Python 3\.[0-9]\.' || { cat "$1"; exit 1; }
    - "{{ supervisor }}"
    - "{{ staged }}"
- {
    id: python,
    type: package,
    name: python3,
    minVersion: "3.10",
    hint: "Use a newer system, such as Debian 12",
  }
