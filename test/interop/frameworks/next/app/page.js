import Image from 'next/image';
import pg from 'pg';
import { currentUser } from './session.js';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });

export default async function Home() {
  const user = await currentUser();
  const { rows } = await pool.query('SELECT name FROM migrations ORDER BY name');
  return (
    <main>
      <h1>release-0</h1>
      <p>{user ? `Logged in as ${user}` : 'Not logged in'}</p>
      <p>{`Migrations: ${rows.map(({ name }) => name).join(' ')}`}</p>
      <Image src="/logo.png" alt="Logo" width={16} height={16} />
    </main>
  );
}
