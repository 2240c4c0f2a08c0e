import type { ComponentChildren, JSX } from 'preact';
import type { Query } from '../data/lib/use-query.js';
import { ErrorNotice } from './notice.js';
import { Loading } from './page.js';

interface QueryResultProps<T> {
  readonly query: Pick<Query<T>, 'data' | 'error'>;
  /** What is loaded, for example `the secrets`. */
  readonly what: string;
  readonly children: (data: T) => ComponentChildren;
}

/** The result of a query, or that it is loading or has failed. */
export function QueryResult<T>({ query: { data, error }, what, children }: QueryResultProps<T>): JSX.Element {
  if (error !== undefined) return <ErrorNotice error={error} />;
  if (data === undefined) return <Loading what={what} />;
  return <>{children(data)}</>;
}
