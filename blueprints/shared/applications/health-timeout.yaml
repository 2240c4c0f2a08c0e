healthTimeout:
  type: string
  pattern: "^([1-9]|[12][0-9]|30)s$"
  expected: a length of time from 1s to 30s
  default: 2s
  description: How long one health check waits for an answer. <<others>>
