# Functions for the scripts of scenes.

# block_of GUIDE TEXT: prints the guide's first code block that contains the text.
block_of() {
  awk -v text="$2" '/^```/ { if (inside && index(block, text)) { printf "%s", block; found = 1; exit }
      inside = !inside; block = ""; next }
    { block = block $0 "\n" }
    END { exit !found }' "$REPOSITORY/docs/guides/$1.md"
}

# spec_of GUIDE: prints the guide's cluster.yaml.
spec_of() { block_of "$1" '# cluster.yaml'; }

# python_project FOLDER: saves the application of the guide python.
python_project() {
  mkdir "$1"
  for file in app.py requirements.txt; do block_of python "# shop/$file" > "$1/$file"; done
}

# apply_shop GREETING: runs nginx on the three nodes.
apply_shop() {
  printf '%s\n' 'cluster: shoal' 'services:' \
    "  shop: { blueprint: nginx, nodes: [web-1, web-2, web-3], params: { listenPort: 8080, body: $1 } }" > cluster.yaml
  shoal apply cluster.yaml --reason 'New greeting'
}

# trusted_certificate NAME FILE: creates FILE and FILE.key, and makes this host trust them.
trusted_certificate() {
  mkdir -p "$(dirname "$2")"
  openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$1" -addext "subjectAltName=DNS:$1" -out "$2" -keyout "$2.key"
  cat "$2" >> /etc/ssl/certs/ca-certificates.crt
}

# wait_for COMMAND...: repeats a command for up to a minute, until it succeeds.
wait_for() {
  local end=$((SECONDS + 60))
  until "$@"; do
    [ $SECONDS -lt $end ] || return 1
    sleep 0.5
  done
}
