setup: |
  echo a-typed-value | shoal secret set db-password
  spec_of postgresql > cluster.yaml
  shoal apply cluster.yaml
  echo 'create table orders (id int);' > shop.dump
skip:
  replace: asks a question that the page doesn't show
