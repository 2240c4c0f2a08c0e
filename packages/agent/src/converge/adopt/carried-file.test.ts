import t from 'tap';
import { decodeFile, fromCarried, toCarried } from './carried-file.js';
import { extractSecrets, insertSecrets } from './inline-secrets.js';

t.test('passwords, tokens and private keys are taken out, and restored exactly', async (t) => {
  for (const text of [
    'proxy_set_header Authorization "Basic hunter2==";',
    "proxy_set_header 'X-Api-Key' 'a hunter2';",
    'fastcgi_param DB_PASSWORD a;hunter2;',
    'fastcgi_param DB_PASS hunter2;',
    'set $token hunter2;',
    'if ($http_x_api_key != "hunter2") { return 403; }',
    'map $http_x_api_key $client {\n  default "";\n  "hunter2" shop;\n}',
    'secure_link_md5 "$uri hunter2";',
    'proxy_pass http://ann:a@hunter2@backend/?access_token=hunter2&x=1;',
    '  stats auth admin:hunter2',
    '# user ann insecure-password hunter2',
    '  user ann password $6$salt$hunter2 groups ops',
    '  http-request set-header Authorization Bearer\\ hunter2',
    '  acl known req.hdr(x-token) -m str hunter2',
    '{"client_secret":"a\\"hunter2","pass": "hunter2"}',
    '{ "name": "X-Token",\n "value": "hunter2" }',
    '{"users": {"ann": "$2y$05$hunter2hunter2hunter2"}}',
    'password: hunter2',
    '  acl valid_token req.hdr(x-token) -m str hunter2',
    '  http-request deny unless { req.hdr(x-api-key) -i -m str first hunter2 }',
    '  tcp-check send AUTH\\ hunter2\\r\\n',
    '  tcp-check send "AUTH ann hunter2\\r\\n"',
    '  user ann insecure-password $hunter2',
    'if ($http_x_token !~* "^hunter2$") { return 403; }',
    'proxy_set_header X-Auth hunter2;',
    'proxy_set_header Ocp-Apim-Subscription-Key hunter2;',
    'fastcgi_param APP_KEY base64:hunter2;',
    'passenger_env_var SECRET_KEY_BASE hunter2;',
    '{"password": "$hunter2"}',
    '{"api_keys": ["first",\n "hunter2"]}',
    '{"cypher_key": "hunter2", "secret_url": "base64key://hunter2"}',
    '{"connection_string": "ann:hunter2@tcp(db:3306)/shop"}',
    '-----BEGIN EC PRIVATE KEY-----\nhunter2\n-----END EC PRIVATE KEY-----',
  ]) {
    const secrets = {};
    const hidden = extractSecrets(text, secrets);
    t.notMatch(hidden, 'hunter2', hidden);
    t.equal(insertSecrets(hidden, secrets, '/f'), text);
  }
});

t.test('a password that is too short for a secret is stored with its keyword', async (t) => {
  const secrets = {};
  t.equal(extractSecrets('user a insecure-password x', secrets), 'user a @shoal-secret(value1)');
  t.same(secrets, { value1: 'insecure-password x' });
});

t.test('ordinary settings stay readable', async (t) => {
  const text = `server_tokens off; # Basic Settings
# the token expires daily
ssl_certificate_key /etc/ssl/site.key;
proxy_set_header Authorization $http_authorization;
proxy_set_header Authorization "";
add_header Access-Control-Allow-Credentials true;
acl has_token req.hdr(authorization) -m found
acl is_token path_beg /token
location /token { proxy_pass http://backend:80/; }
"input_headers": ["Authorization", "Accept"], "client_secret": "{{ .auth.value }}"`;
  t.equal(extractSecrets(text, {}), text);
});

t.test('files keep their bytes', async (t) => {
  for (const text of ['a\r\nb\r\n', 'a\r\nb\n', 'a\r\r\n', '# B\xfcro\r\n', '\xef\xbb\xbfa', '', '{{ a }}']) {
    const bytes = Buffer.from(text, 'latin1');
    const file = { path: '/f', ...decodeFile(bytes), mode: 0o640 };
    t.same(fromCarried('/f', toCarried(file, {}), {}), file);
    t.same(Buffer.from(file.content, file.encoding), bytes);
  }
});

t.test("files that can't be written as described are refused", async (t) => {
  t.throws(() => fromCarried('/f', '@shoal-secret(typo)', {}), /no key "typo"/);
  t.throws(() => fromCarried('/f', { content: '€', encoding: 'latin1' }, {}), /Latin-1 lacks/);
  t.throws(() => fromCarried('/f', { content: '', link: 'g' }, {}), /either content or link/);
  t.throws(() => fromCarried('/a/../f', '', {}), /absolute path/);
});
