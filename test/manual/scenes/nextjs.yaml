nodes: [web-1, web-2]
setup: |
  mkdir -p .next/standalone; echo never started > .next/standalone/server.js
skip:
  Build it: needs a build
