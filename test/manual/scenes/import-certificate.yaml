setup: |
  openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=shop.example -addext subjectAltName=DNS:shop.example -keyout privkey.pem -out fullchain.pem
  export CURL_CA_BUNDLE=$PWD/fullchain.pem
needsHosts:
  Renew it: only real nodes hold certificates
