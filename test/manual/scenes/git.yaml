# An empty repository on a Git server with HTTPS, and its clone.
setup: |
  echo '127.0.0.1 git.example' >> /etc/hosts
  echo a-token > git-token
  openssl req -x509 -newkey ed25519 -nodes -subj /CN=git.example -keyout git-key.pem -out git-ca.pem
  git config --global user.name Ops
  git config --global user.email ops@shop.example
  git init --bare -b main /srv/ops/cluster.git
  cat > git-server.cjs <<'END'
  const [key, cert] = ['git-key.pem', 'git-ca.pem'].map((file) => require('fs').readFileSync(file));
  require('https').createServer({ key, cert }, (request, response) => {
    const isList = request.method === 'GET';
    response.setHeader('content-type', `application/x-git-upload-pack-${isList ? 'advertisement' : 'result'}`);
    const args = ['upload-pack', '--stateless-rpc', ...(isList ? ['--advertise-refs'] : []), '/srv/ops/cluster.git'];
    const git = require('child_process').spawn('git', args, { env: { GIT_PROTOCOL: 'version=2' } });
    request.pipe(git.stdin);
    git.stdout.pipe(response);
  }).listen(443, '127.0.0.1');
  END
  node git-server.cjs > git-server.log 2>&1 &
  until git -c http.sslCAInfo=git-ca.pem ls-remote https://git.example/ops/cluster.git; do sleep 0.2; done
  git clone /srv/ops/cluster.git
  cd cluster
before:
  shoal git status: until shoal git status | grep running; do sleep 0.2; done
