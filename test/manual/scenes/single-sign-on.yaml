setup: echo a-client-secret > /etc/shoal/sso-secret
