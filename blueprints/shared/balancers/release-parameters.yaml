holdTimeout:
  type: string
  pattern: "^(0|[1-9][0-9]{0,2})s$"
  expected: seconds from 0s to 999s
  default: 60s
  description: >-
    How long requests wait at the load balancer while Shoal restarts a service's only instance. After that, they get
    a 503
assetExtensions:
  type: array
  maxItems: 50
  items: { type: string, pattern: "^[a-z0-9]{1,16}$", expected: "an extension without its dot, such as css" }
  default: [js, mjs, css, map, wasm, woff, woff2, ttf, otf, svg, png, jpg, jpeg, gif, webp, avif, ico]
  description: >-
    File extensions of static assets. While two versions of a service run, a request for such a file goes to an
    instance that has the file. An empty list turns this off
