skip:
  Set it up: needs a zone at Cloudflare
