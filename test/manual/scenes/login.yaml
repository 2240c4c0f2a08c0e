skip:
  Set it up: downloads Keycloak and oauth2-proxy, and changes a firewall
