setup: |
  apply_shop Hello
input:
  shoal secret set: a-typed-value
skip:
  shoal apply: needs a bucket; the lab test data-off-site follows it
  shoal backup status: needs a bucket; the lab test data-off-site follows it
