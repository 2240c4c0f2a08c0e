upload:
  type: string
  insteadOf: [<<insteadOf>>]
  pattern: '^(\w[\w.-]*@sha256:[0-9a-f]{64})?$'
  expected: a reference as shoal upload add prints it
  default: ""
  description: The release that shoal deploy has uploaded. A spec that names no source keeps the current one
