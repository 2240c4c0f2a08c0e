// Applies a spec through the REST API. Needs SHOAL_URL and SHOAL_TOKEN.
import { readFile } from 'node:fs/promises';
import process from 'node:process';
import createClient from 'openapi-fetch';
import type { components, paths } from './shoal-api.js';

const shoal = createClient<paths>({
  baseUrl: process.env['SHOAL_URL'],
  headers: { authorization: `Bearer ${process.env['SHOAL_TOKEN']}` },
});

function fail({ error }: components['schemas']['Error']): never {
  process.stderr.write(`${error.message} (${error.reason})\n`);
  process.exit(1);
}

const [file = 'cluster.yaml'] = process.argv.slice(2);
const applied = await shoal.POST('/api/v1/spec/apply', {
  body: { file, spec: await readFile(file, 'utf8') },
});
if (applied.error) fail(applied.error);

const history = await shoal.GET('/api/v1/revisions', { params: { query: { limit: 3 } } });
if (history.error) fail(history.error);
for (const { number, author } of history.data.revisions)
  process.stdout.write(`revision ${number} by ${author}\n`);
