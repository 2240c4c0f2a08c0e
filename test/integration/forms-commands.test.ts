import { fileURLToPath } from 'node:url';
import { test } from 'tap';
import { prepareDemo, shoal, startDemo, temporaryDirectory } from '../demo.js';

const network = '127.171.0';
const blueprints = fileURLToPath(new URL('../../../examples/blueprints', import.meta.url));
const head = `# Our cluster
cluster: demo
rollout: { gate: { observe: 0s }, watch: 0s }
services:
  web: &web
    blueprint: gateway   # the old one
    nodes: [node-1, node-2]
  spare: { <<: *web, nodes: [node-3] }
`;

test('services are added, changed and removed without a file', async (t) => {
  const cwd = await temporaryDirectory(t);
  await prepareDemo(cwd, { network, blueprints, spec: `${head}# The end\n` });
  await startDemo(t, cwd, network);
  const said = async (line: string) => {
    const { code, stdout, stderr } = await shoal(cwd, ...line.split(' '));
    return `${code}: ${stdout}${stderr}`;
  };
  const stored = async () =>
    JSON.parse((await shoal(cwd, 'revision', 'show', '--json')).stdout).spec as string;
  const withApi = (params: string) =>
    `${head}  api:\n    blueprint: gateway\n    nodes: [node-2]\n    params:\n${params}# The end\n`;

  t.match(
    await said('service add api gateway --nodes node-2 port=8081 body=007'),
    /^0: .*revision 2 committed/s,
  );
  t.equal(await stored(), withApi('      port: 8081\n      body: "007"\n'));
  t.equal(await (await fetch(`http://${network}.2:8081/`)).text(), '007');

  t.match(await said('service set api port=8082 --plan'), /^0: .*services\.api\.params\.port/s);
  t.match(await said('service add api gateway'), /Service api already exists/);
  t.match(await said('service rm apy'), /no service "apy".*did you mean "api"/);
  t.match(await said('service set api --unset bdy'), /no parameter "bdy".*did you mean "body"/);
  t.match(await said('service set api port=high prot=1'), /port: expected.*unknown parameter "prot"/s);
  t.match(await said('service set web port=1'), /YAML anchors or merge keys prevent/);
  t.match(await said('service set api port=8082 --based-on 1'), /^5: .*there are newer ones: 2/s);

  t.match(await said('service set api --unset body'), /^0: .*revision 3 committed/s);
  t.equal(await stored(), withApi('      port: 8081\n'));

  t.match(await said('service rm api --yes'), /^0: .*It removes the service api from node-2/s);
  t.equal(await stored(), `${head}# The end\n`);
});
