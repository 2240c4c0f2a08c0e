secrets:
  type: object
  additionalProperties: { type: string }
  secret: true
  default: {}
  description: Values for @shoal-secret(KEY) in the files
overwrite:
  type: boolean
  default: false
  description: Replace the files of a host that gets this service for the first time, even if they differ
health:
  type: string
  pattern: '^(https?://\S+|tcp://\S+:[0-9]+)?$'
  expected: a URL with http, https or tcp
  default: ""
  description: URL of the health check. If empty, only the process is monitored and probes aren't used
probes:
  type: array
  maxItems: 20
  items: { type: string, pattern: '^https?://\S+$', expected: a URL }
  default: []
  description: URLs that must return 2xx or 3xx after a change
