import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';

export async function GET(_request, { params }) {
  const content = await readFile(`uploads/${basename((await params).name)}`).catch(() => undefined);
  return new Response(content, { status: content ? 200 : 404 });
}
