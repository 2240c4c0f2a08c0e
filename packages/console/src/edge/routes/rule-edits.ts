import { compileRoutes, type Rules, type SiteRoute, type VirtualHost } from '@shoal/common/routing';
import { type BalancerEditor, hasMatch, isSame, type RouteAddress, refusal } from './balancer-editor.js';
import { type BackendChoice, backendName, ensureRoute, isWithin } from './route-edits.js';

type RuleName = 'passwords' | 'login';

/** The rules of a virtual host, or those in force for one of its routes. */
function rulesAt(site: VirtualHost, match: RouteAddress['match']): Rules {
  return (
    compileRoutes(site).find((route) => route.origin === 'spec' && hasMatch(route, match))?.inForce ?? site
  );
}

interface RuleChange<Name extends RuleName> {
  /** The new value. `inForce`: the rules so far, including those that are inherited. */
  readonly value: (inForce: Rules, isInherited: boolean) => Rules[Name];
  /** The value for a route below, which has another one. Default: it keeps its own. */
  readonly merge?: (own: NonNullable<Rules[Name]>, before: Rules[Name]) => Rules[Name];
}

/** Routes don't inherit from each other, so the routes below get the rule too, unless they have another. */
function setRule<Name extends RuleName>(
  editor: BalancerEditor,
  { hosts, match }: RouteAddress,
  name: Name,
  change: RuleChange<Name>,
): void {
  const warn = ({ path = '/' }: SiteRoute, text: string) =>
    editor.warnings.add(`The route ${hosts[0]}${path} ${text}`);
  const close = ({ public: isPublic, ...route }: SiteRoute): SiteRoute => {
    if (isPublic) warn(route, 'will no longer be public, so its virtual host’s access rules will apply too');
    return route;
  };
  editor.updateSite(hosts, (written) => {
    const site = mapRoutes(match ? ensureRoute(editor, written, match) : written, (route) =>
      hasMatch(route, match) ? close(route) : route,
    );
    const target: SiteRoute = site.routes?.find((route) => hasMatch(route, match)) ?? site;
    const inForce = rulesAt(site, match);
    const value = change.value(inForce, target[name] === undefined);
    const below = (route: SiteRoute): Rules[Name] => {
      const own = (route as Rules)[name];
      const exemption = exemptionOf(route, name);
      if (exemption) warn(route, exemption);
      if (exemption || (!match && !own)) return own;
      // A route without this rule has that of its virtual host, which may differ from the target's.
      const present = own ?? (site as Rules)[name];
      if (!present || isSame(present, inForce[name])) return value;
      warn(route, `keeps its different ${name}`);
      return own && (change.merge?.(own, inForce[name]) ?? own);
    };
    const changed = mapRoutes(site, (route) => {
      if (route === target) return withRule(route, name, value);
      return isWithin(route, target) ? withRule(route, name, below(route)) : route;
    });
    return match ? changed : withRule(changed, name, value);
  });
}

function exemptionOf(route: SiteRoute, name: RuleName): string | undefined {
  if (route.public) return 'is public, and stays open';
  if (name !== 'login') return undefined;
  if (route.forwardAuth) return 'keeps its forward authentication instead of the login';
  return route.redirect && 'redirects without asking for the login';
}

function mapRoutes(site: VirtualHost, change: (route: SiteRoute) => SiteRoute): VirtualHost {
  return site.routes ? { ...site, routes: site.routes.map(change) } : site;
}

function withRule<Owner extends Rules>(owner: Owner, name: RuleName, value: unknown): Owner {
  const { [name]: _, ...others } = owner;
  return (value === undefined ? others : { ...owner, [name]: value }) as Owner;
}

/** Adds a user, or changes a password. `keepsInherited`: the users of the virtual host can still use the route. */
export function setPassword(
  editor: BalancerEditor,
  address: RouteAddress,
  {
    user,
    secret,
    keepsInherited,
  }: { readonly user: string; readonly secret: string; readonly keepsInherited: boolean },
): void {
  const entry = { [user]: { secret } };
  setRule(editor, address, 'passwords', {
    value({ passwords = {} }, isInherited) {
      const others = Object.keys(passwords).filter((name) => name !== user);
      if (Object.hasOwn(passwords, user))
        editor.warnings.add(`The present password of ${user} will stop working here`);
      if (isInherited && others.length > 0)
        editor.warnings.add(
          `These users of the virtual host ${keepsInherited ? 'keep' : 'lose'} access to the route: ${others.join(', ')}`,
        );
      return { ...((keepsInherited || !isInherited) && passwords), ...entry };
    },
    merge: (own, before) =>
      Object.hasOwn(own, user) && isSame(own[user], before?.[user]) ? { ...own, ...entry } : own,
  });
}

/** Takes a user's access away, also on the routes below that have the same password for that name. */
export function removePassword(editor: BalancerEditor, { hosts, match }: RouteAddress, user: string): void {
  editor.updateSite(hosts, (site) => {
    const target: SiteRoute | undefined = match ? site.routes?.find((route) => hasMatch(route, match)) : site;
    if (target?.passwords === undefined) return site;
    const without = <Owner extends SiteRoute>(owner: Owner): Owner => {
      if (!Object.hasOwn(owner.passwords ?? {}, user)) return owner;
      const { [user]: password, ...others } = owner.passwords ?? {};
      const [place, isLast] = [`${hosts[0]}${owner.path ?? ''}`, Object.keys(others).length === 0];
      // Without its last user, a route would be open to others.
      if (owner !== target && (isLast || !isSame(password, target.passwords?.[user]))) {
        editor.warnings.add(`The user ${user} keeps access to ${place}, which has its own passwords`);
        return owner;
      }
      if (isLast && match && site.passwords)
        editor.weakenedRules.add(`${place} will accept the passwords of its virtual host instead`);
      return withRule(owner, 'passwords', isLast ? undefined : others);
    };
    return mapRoutes(match ? site : without(site), (route) =>
      route === target || isWithin(route, target) ? without(route) : route,
    );
  });
}

/** Requires a login. Without `groups`, every user gets in. */
export function setLogin(
  editor: BalancerEditor,
  address: RouteAddress,
  choice: BackendChoice,
  groups: readonly string[],
): void {
  const login = { backend: backendName(editor, choice), ...(groups.length > 0 && { groups }) };
  setRule(editor, address, 'login', {
    value(inForce) {
      if (inForce.forwardAuth)
        throw refusal(
          'A login would replace the forward authentication here. To do that, use “Change settings”',
        );
      checkGroups(editor, address, inForce.login?.groups, login.groups);
      return login;
    },
  });
}

/** Routes below that have a login of their own keep it. */
export function removeLogin(editor: BalancerEditor, address: RouteAddress): void {
  const { hosts, match } = address;
  editor.updateSite(hosts, (site) => {
    if (!match) return withRule(site, 'login', undefined);
    if (site.login) checkGroups(editor, address, rulesAt(site, match).login?.groups, site.login.groups);
    return mapRoutes(site, (route) => (hasMatch(route, match) ? withRule(route, 'login', undefined) : route));
  });
}

function checkGroups(
  editor: BalancerEditor,
  { hosts, match }: RouteAddress,
  before?: readonly string[],
  after?: readonly string[],
): void {
  if (before === undefined || after?.every((group) => before.includes(group))) return;
  editor.weakenedRules.add(
    `${hosts[0]}${match?.path ?? ''} is limited to ${before.join(', ')} now. It will admit ${after?.join(', ') ?? 'every user'} instead`,
  );
}
