import type { Role } from '@shoal/common';

/** A page in the navigation. */
export interface NavigationPage {
  readonly to: string;
  readonly label: string;
  /** Who can use it. */
  readonly role: Role;
  /** Its heading in the navigation of the settings. */
  readonly group?: string;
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
      { to: '/git', label: 'Git', role: 'viewer' },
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
    { to: '/blueprints', label: 'Blueprints', role: 'viewer', group: 'Software' },
    { to: '/packages', label: 'Packages and images', role: 'viewer', group: 'Software' },
    { to: '/secrets', label: 'Secrets', role: 'viewer', group: 'Security' },
    { to: '/certificates', label: 'Certificates', role: 'viewer', group: 'Security' },
    { to: '/signing-keys', label: 'Signing keys', role: 'viewer', group: 'Security' },
    { to: '/consumers', label: 'Consumers', role: 'viewer', group: 'Security' },
    { to: '/protection', label: 'Protection', role: 'viewer', group: 'Security' },
    { to: '/alerts', label: 'Alerts', role: 'viewer', group: 'Operations' },
    { to: '/backups', label: 'Backups', role: 'viewer', group: 'Operations' },
    { to: '/audit', label: 'Audit log', role: 'admin', group: 'Operations' },
    { to: '/controllers', label: 'Controllers', role: 'viewer', group: 'Cluster' },
    { to: '/tokens', label: 'Join tokens', role: 'admin', group: 'Cluster' },
    { to: '/gossip-keys', label: 'Gossip keys', role: 'viewer', group: 'Cluster' },
    { to: '/license', label: 'License', role: 'viewer', group: 'Cluster' },
    { to: '/users', label: 'Users', role: 'admin', group: 'Access' },
    { to: '/single-sign-on', label: 'Single sign-on', role: 'admin', group: 'Access' },
    { to: '/api-tokens', label: 'API tokens', role: 'admin', group: 'Access' },
    { to: '/account', label: 'Account', role: 'viewer', group: 'Access' },
  ],
};

/** Whether `path` is the page itself or one below it, such as `/nodes/gw-1`. */
export function isWithin(path: string, { to }: NavigationPage): boolean {
  // Rollouts are listed with their revisions.
  if (to === '/revisions' && /^\/rollouts(\/|$)/.test(path)) return true;
  if (to === '/services' && path === '/catalog') return true;
  return path === to || (to !== '/' && path.startsWith(`${to}/`));
}

/** The section of a page. undefined: the page isn't in the navigation. */
export function sectionOf(path: string): NavigationSection | undefined {
  return [...sections, settings].find((section) =>
    (section.pages ?? [section]).some((page) => isWithin(path, page)),
  );
}
