skip:
  sops encrypt: needs sops
  shoal apply: needs the encrypted file
