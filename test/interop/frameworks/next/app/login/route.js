import { cookies } from 'next/headers';
import { signed } from '../session.js';

export async function POST(request) {
  (await cookies()).set('session', signed((await request.formData()).get('name')), { httpOnly: true });
  return new Response('ok');
}
