import { failureReason } from '@shoal/common';
import t from 'tap';
import { loadLogic } from './console-logic.js';

const { suspectLine } = await loadLogic<{
  suspectLine(failure: object, spec: string, diff: string): { number: number } | undefined;
}>(['data/lib/spec-line']);

const spec = `services:
  lb:
    params:
      web: 1
  web:
    blueprint: nginx
    # upstreams
    params:
      body: hello
      upstreams: [gone.invalid:80]
rollout: {}`;
const added = (...numbers: number[]) => numbers.map((line) => `@@ -0,0 +${line} @@\n+x\n`).join('');
const output = 'nginx: [emerg] host not found in upstream "gone.invalid:80" in /etc/nginx/nginx.conf:12';
const failure = {
  service: 'web',
  output,
  message: `the new /etc/nginx/nginx.conf is invalid: nginx exited with 1: ${output}`,
};

t.test('a failure points to a changed line of its service', async (t) => {
  const line = (diff: string, service = 'web') => suspectLine({ ...failure, service }, spec, diff)?.number;
  t.equal(line(added(4, 5, 6, 7, 8, 9, 10)), 10, 'the one that the error quotes');
  const both = { service: 'web', message: 'upstreams[0]: expected a body', output: '' };
  t.equal(suspectLine(both, spec, added(9, 10))?.number, 10, 'the longer match');
  t.equal(line(added(4, 9, 11)), 9, 'the only one');
  t.equal(line(added(8, 9)), 5, 'or else the service');
  t.equal(line(added(9), ''), undefined);
});

t.test("a failure's reason leaves out the program's output", async (t) => {
  const args = { path: '/etc/nginx/nginx.conf', detail: `nginx exited with 1: ${output}` };
  const parts = [{ code: 'config-invalid', args }];
  t.equal(failureReason({ ...failure, parts }), 'the new configuration of web is invalid');
  t.equal(failureReason({ ...failure, message: `sh exited with 1: ${output}` }), 'sh exited with 1');
  t.equal(failureReason({ ...failure, output: '' }), failure.message, 'unless it is nowhere else');
});
