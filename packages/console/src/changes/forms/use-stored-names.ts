import { useEffect } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import type { Choices } from './single-field.js';

/** The stored secrets and certificates. They are loaded again when the user returns from another tab. */
export function useStoredNames(): Omit<Choices, 'service'> {
  const { data, reload } = useQuery(async (signal) => {
    const [{ secrets }, { certificates }] = await Promise.all([
      call('secret.list', {}, signal),
      call('certificate.list', {}, signal),
    ]);
    return { secret: secrets.map(({ name }) => name), certificate: certificates.map(({ name }) => name) };
  }, []);
  useEffect(() => {
    window.addEventListener('focus', reload);
    return () => window.removeEventListener('focus', reload);
  }, [reload]);
  return data ?? { secret: [], certificate: [] };
}
