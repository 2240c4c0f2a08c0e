import { writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { currentUser } from '../session.js';

export async function POST(request) {
  if (!(await currentUser())) return new Response('Log in first', { status: 401 });
  const file = (await request.formData()).get('file');
  await writeFile(`uploads/${basename(file.name)}`, Buffer.from(await file.arrayBuffer()));
  return new Response('ok');
}
