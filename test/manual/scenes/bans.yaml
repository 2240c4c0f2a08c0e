packages: protection
spares: [client]
before:
  report guard dry-run: |
    # on client
    curl -Z 'http://web-1/?[1-5000]' > /dev/null
varies:
  report guard: '\b86\d{3}\b'
