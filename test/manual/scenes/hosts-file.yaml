ssh: [web-1]
setup: |
  apply_shop Hello
  # on web-1
  sed -i '/ web-/d' /etc/hosts
