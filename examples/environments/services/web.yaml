x-nginx: &nginx
  blueprint: nginx
  nodes: all

services:
  web:
    <<: *nginx
    params:
      listenPort: 8080
      body: !file files/index.html
  preview:
    <<: *nginx
    params:
      listenPort: 8081
      body: Coming soon.
