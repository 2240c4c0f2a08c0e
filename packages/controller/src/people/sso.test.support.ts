import { join } from 'node:path';
import type { Rights } from '@shoal/common';
import type { Test } from 'tap';
import { type RunningController, startController } from '../controller.js';
import { options } from '../controller.test.support.js';
import { FakeProvider } from './sso/fake-provider.test.support.js';
import type { SsoFile } from './sso/settings.js';

/** Where the browsers of these tests see the console. */
export const publicUrl = 'https://shoal.example';

type Overrides = { readonly [K in keyof SsoFile]?: SsoFile[K] | undefined };

interface TestProvider extends Pick<FakeProvider, 'issuer' | 'people'>, Partial<Pick<FakeProvider, 'state'>> {
  approve(loginUrl: string, subject: string): string | Promise<string>;
}

/** A controller and its provider, at which `ann` is an admin. */
export class SsoWorld<P extends TestProvider = FakeProvider> {
  provider!: P;
  controller!: RunningController;
  directory = '';
  /** Added to the controller's clock. */
  laterMs = 0;

  static async start<P extends TestProvider = FakeProvider>(t: Test, provider?: P): Promise<SsoWorld<P>> {
    const world = new SsoWorld<P>();
    world.directory = t.testdir({ secret: 'client-secret\n', blueprints: {} });
    world.provider = provider ?? ((await FakeProvider.start(t)) as TestProvider as P);
    world.setGroups('ann', ['admins']);
    t.teardown(() => world.controller.stop());
    await world.restart();
    return world;
  }

  /** `null`: without single sign-on. */
  async restart(overrides: Overrides | null = {}): Promise<void> {
    await this.controller?.stop();
    const sso = {
      issuer: this.provider.issuer,
      clientId: 'shoal',
      clientSecretFile: join(this.directory, 'secret'),
      roles: [
        { value: 'admins', role: 'admin' },
        { value: 'berlin', role: 'operator', sites: ['berlin'] },
      ],
      ...overrides,
    } as SsoFile;
    const config = { http: { listen: '127.20.0.1:0', publicUrl }, ...(overrides && { sso }) };
    const now = () => Date.now() + this.laterMs;
    this.controller = await startController({ ...options(this.directory, config), now });
    if (this.provider.state === 'silent') return;
    await this.check();
    // Tests decide when sessions are checked.
    const part = this.controller.parts.sso.current;
    if (part !== undefined) part.start = () => undefined;
  }

  setGroups(subject: string, groups: unknown, name: unknown = subject): void {
    this.provider.people.set(subject, { preferred_username: name, groups });
  }

  /** Checks the sessions now. Returns the notice about single sign-on, or an empty text. */
  async check(): Promise<string> {
    await this.controller.parts.sso.current?.check();
    const { notices } = await this.controller.parts.status.view();
    return notices.find(({ code }) => code === 'sso-failing')?.text ?? '';
  }

  /** A new browser, after its attempt to log in. */
  async logIn(subject = 'ann', page = '/'): Promise<Visitor> {
    const visitor = new Visitor(this);
    await visitor.logIn(subject, page);
    return visitor;
  }
}

type Visited = { readonly controller: RunningController; readonly provider: Pick<TestProvider, 'approve'> };

/** Stands for a browser: it keeps cookies, and the address it was last sent to. */
export class Visitor {
  cookies: Map<string, string> = new Map();
  location: string = publicUrl;
  /** Where its requests come from. */
  site = 'same-origin';
  readonly #world: Visited;

  constructor(world: Visited) {
    this.#world = world;
  }

  /** The reason that the login page would explain. */
  get error(): string | null {
    return new URL(this.location).searchParams.get('sso-error');
  }

  /** Asks the controller. `address`: relative to its API. With a body, it is a POST. */
  async open(address: string, body?: object): Promise<Response> {
    const { pathname, search } = new URL(address, `${publicUrl}/api/v1/`);
    const cookie = [...this.cookies].map((pair) => pair.join('=')).join('; ');
    const response = await fetch(`http://${this.#world.controller.addresses.http}${pathname}${search}`, {
      redirect: 'manual',
      headers: {
        cookie,
        'sec-fetch-site': this.site,
        'x-shoal-csrf': '1',
        'content-type': 'application/json',
      },
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    for (const header of response.headers.getSetCookie()) {
      const [name = '', value] = header.split(/[=;]/);
      if (value) this.cookies.set(name, value);
      else this.cookies.delete(name);
    }
    this.location = response.headers.get('location') ?? this.location;
    return response;
  }

  async json<T>(address: string, body?: object): Promise<T> {
    return (await this.open(address, body)).json() as Promise<T>;
  }

  /** Logs in at the provider, and returns the address that leads back. */
  async begin(subject = 'ann', page = '/'): Promise<string> {
    await this.open(`sso/login?next=${encodeURIComponent(page)}`);
    return this.#world.provider.approve(this.location, subject);
  }

  async logIn(subject = 'ann', page = '/'): Promise<void> {
    const back = await this.begin(subject, page);
    if (this.error === null) await this.open(back);
  }

  async user(): Promise<(Rights & { name: string }) | null> {
    return (await this.json<{ user: (Rights & { name: string }) | null }>('session')).user;
  }
}
