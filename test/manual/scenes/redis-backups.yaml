setup: |
  echo a-typed-value | shoal secret set cache-password
  sed -n '/^# cluster.yaml/,/^```/p' $REPOSITORY/docs/guides/redis.md | sed '$d' > cluster.yaml
  shoal apply cluster.yaml
numbersVary:
  cache backup: any node can make it
