packages: caddy
