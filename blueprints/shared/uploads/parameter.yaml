upload:
  type: string
  insteadOf: [<<insteadOf>>]
  pattern: '^(\w[\w.-]*@sha256:[0-9a-f]{64})?$'
  expected: a reference as shoal upload add prints it
  default: ""
  description: >-
    Reference to an uploaded release, which shoal deploy sets for you. If you apply a spec that names no upload or
    other source, the service keeps its current upload
