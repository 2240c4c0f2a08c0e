healthPath:
  type: string
  pattern: "^(|(/[A-Za-z0-9._~-]+)+)$"
  expected: a path such as /.shoal/health
  default: /.shoal/health
  description: >-
    Path that the <<program>> itself answers with 200, for every host name and even while it is drained. Empty turns
    it off
