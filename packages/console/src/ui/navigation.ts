import type { Role } from '@shoal/common';

/** A page in the navigation. */
export interface NavigationPage {
  readonly to: string;
  readonly label: string;
  /** Who can use it. */
  readonly role: Role;
}

/** A part of the console. If it has several pages, they have a navigation of their own. */
export interface NavigationSection extends NavigationPage {
  readonly pages?: readonly NavigationPage[];
}

/** What people look at, the most important first. */
export const sections: readonly NavigationSection[] = [
  { to: '/', label: 'Activity', role: 'viewer' },
  { to: '/services', label: 'Services', role: 'viewer' },
  { to: '/nodes', label: 'Nodes', role: 'viewer' },
  {
    to: '/revisions',
    label: 'Changes',
    role: 'viewer',
    pages: [
      { to: '/apply', label: 'Apply', role: 'operator' },
      { to: '/revisions', label: 'Revisions', role: 'viewer' },
      { to: '/rollouts', label: 'Rollouts', role: 'viewer' },
      { to: '/maintenance', label: 'Maintenance', role: 'viewer' },
    ],
  },
  { to: '/logs', label: 'Logs', role: 'viewer' },
  { to: '/events', label: 'Events', role: 'viewer' },
];

/** What is set up once and rarely changed. */
export const settings: NavigationSection = {
  to: '/blueprints',
  label: 'Settings',
  role: 'viewer',
  pages: [
    { to: '/blueprints', label: 'Blueprints', role: 'viewer' },
    { to: '/secrets', label: 'Secrets', role: 'viewer' },
    { to: '/certificates', label: 'Certificates', role: 'viewer' },
    { to: '/protection', label: 'Protection', role: 'viewer' },
    { to: '/tokens', label: 'Join tokens', role: 'admin' },
    { to: '/api-tokens', label: 'API tokens', role: 'admin' },
    { to: '/license', label: 'License', role: 'viewer' },
    { to: '/users', label: 'Users', role: 'admin' },
    { to: '/audit', label: 'Audit log', role: 'admin' },
    { to: '/account', label: 'Account', role: 'viewer' },
  ],
};

/** Whether `path` is the page itself or one below it, such as `/nodes/gw-1`. */
export function isWithin(path: string, { to }: NavigationPage): boolean {
  return path === to || (to !== '/' && path.startsWith(`${to}/`));
}

/** The section of a page. undefined: the page isn't in the navigation. */
export function sectionOf(path: string): NavigationSection | undefined {
  return [...sections, settings].find((section) =>
    (section.pages ?? [section]).some((page) => isWithin(path, page)),
  );
}
