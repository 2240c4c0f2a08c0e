import { createHmac } from 'node:crypto';
import { cookies } from 'next/headers';

export const signed = (name) =>
  `${name}.${createHmac('sha256', process.env.SESSION_SECRET).update(name).digest('hex')}`;

export async function currentUser() {
  const { value = '' } = (await cookies()).get('session') ?? {};
  const [name] = value.split('.');
  return value === signed(name) ? name : undefined;
}
