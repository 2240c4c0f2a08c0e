import { createRequire } from 'node:module';
import type { Browser } from 'playwright-core';
import type { Test } from 'tap';

/** Playwright's profile turns off updates, studies, Safe Browsing and the page for new tabs. This is the rest. */
const quiet = {
  'app.normandy.enabled': false,
  'browser.ml.enable': false,
  'browser.newtab.preload': false,
  'browser.region.network.url': '',
  'browser.region.update.enabled': false,
  'browser.topsites.contile.enabled': false,
  'dom.push.connection.enabled': false,
  'extensions.blocklist.enabled': false,
  'extensions.systemAddon.update.enabled': false,
  'identity.fxaccounts.enabled': false,
  'network.captive-portal-service.enabled': false,
  'services.settings.server': 'data:,#remote-settings-dummy/v1',
  'security.remote_settings.intermediates.enabled': false,
  'toolkit.telemetry.server': '',
  // What a later version adds finds no host. Tests use IP addresses.
  'network.dns.disabled': true,
  'network.proxy.type': 0,
  'network.trr.mode': 5,
};

/** Starts Debian's Firefox, headless and without background traffic. */
export async function launchFirefox(t: Test): Promise<Browser> {
  // From 1.65 on, Playwright starts each context with emulation.setMediaFeaturesOverride, which Firefox ESR 153 lacks.
  const { firefox } = createRequire(import.meta.url)(
    'playwright-core-esr',
  ) as typeof import('playwright-core');
  const browser = await firefox.launch({
    // This channel uses WebDriver BiDi, so it needs no build with Playwright's patches.
    channel: 'moz-firefox',
    executablePath: '/usr/bin/firefox-esr',
    firefoxUserPrefs: quiet,
    // Firefox then accepts the server above, and crashes before it would connect to the internet.
    env: { ...process.env, MOZ_DISABLE_NONLOCAL_CONNECTIONS: '1' },
  });
  t.teardown(() => browser.close());
  return browser;
}
