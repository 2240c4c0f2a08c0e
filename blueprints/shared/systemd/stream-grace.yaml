streamGrace:
  type: string
  pattern: "^((0|[1-9][0-9]{0,2})s|[1-9]m|10m)$"
  expected: a length of time such as 10s or 2m, up to 999s or 10m
  default: 10s
  description: How long WebSockets and streamed responses may continue before a drained instance is stopped
