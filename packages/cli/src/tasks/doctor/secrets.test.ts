import { join } from 'node:path';
import { t } from 'tap';
import { logRecords } from './bundle.js';
import { redactorFor, secretFiles, withoutSecrets } from './secrets.js';

t.test('secrets are removed from settings and logs, and the rest stays', async (t) => {
  const directory = t.testdir({ s3: 'planted/s3+key\n', chat: 'https://planted.example.com\n' });
  const config = {
    cluster: { token: 'planted-token' },
    receivers: [{ url: 'https://planted-host.example.com/a' }, { urlFile: join(directory, 'chat') }],
    s3: { accessKeyId: 'planted-id', secretKeyFile: join(directory, 's3') },
    login: { passwordFile: join(directory, 'missing') },
  };
  const lines = [
    '{"msg":"controller started","url":"http://127.0.0.1:9897/first-run?token=planted"}',
    '{"err":{"keyPem":"planted","gossipKeys":["planted"]},"output":"planted","difference":"+planted"}',
    'refused planted-id with planted/s3+key, planted%2Fs3%2Bkey at https://planted.example.com',
    'an old token shoal1.plantedplantedplanted.0123456789ab, AGE-SECRET-KEY-1PLANTED, AKIAPLANTED123456789',
    'an API token shoal_api_planted-planted_planted',
    '-----BEGIN PRIVATE KEY-----\nplanted\n-----END PRIVATE KEY-----',
    'postgres://ann:planted@db:5432 and Authorization: Bearer planted and password=planted',
    'controller.yaml:3:1: expected a mapping, found string "planted"',
  ];
  const text = withoutSecrets({ config, log: logRecords(lines.join('\n')) }, await redactorFor(config));
  t.notMatch(text, /planted/i);
  t.match(JSON.parse(text).log, [
    { msg: 'controller started', url: 'http://127.0.0.1:9897/[redacted]' },
    {},
    /@db:5432.*expected a mapping/s,
  ]);
});

t.test('HTTP headers count as secrets, whatever their names', async (t) => {
  const config = { export: [{ headers: { 'x-team': 'abcdef123' }, headerFiles: { 'x-auth': '/nowhere' } }] };
  t.same(secretFiles(config), ['/nowhere']);
  t.notMatch(withoutSecrets({ config, log: 'sent abcdef123' }, await redactorFor(config)), 'abcdef123');
});
