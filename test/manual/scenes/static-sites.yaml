setup: |
  mkdir -p dist/assets; echo Hello. > dist/index.html
