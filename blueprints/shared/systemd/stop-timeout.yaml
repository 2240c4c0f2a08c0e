stopTimeout:
  type: string
  pattern: "^(24h|(1?[0-9]|2[0-3])h([1-5]?[0-9]m)?|[1-9][0-9]{0,2}m([1-5]?[0-9]s)?|(0|[1-9][0-9]{0,3})s)$"
  expected: a length of time from 0s to 24h, such as 30s, 10m or 2h
  default: 30s
  description: How long the program may take to exit after the stop signal before it is killed with SIGKILL
