import { connect } from 'node:net';
import { ShoalError, type UpgradeHost, upgradeHost } from '@shoal/common';

/**
 * The upgrade script of this host, which systemd starts as root for each connection to its socket; undefined
 * if the controller wasn't installed from packages.
 */
export function controllerHost(): UpgradeHost | undefined {
  return upgradeHost(
    'shoal-controller',
    (words) =>
      new Promise((resolve, reject) => {
        const socket = connect('/run/shoal-upgrade.socket');
        socket.on('error', ({ message }) => {
          const hint = "On the controller's host, run: systemctl restart shoal-upgrade.socket";
          reject(
            new ShoalError('upgrade-impossible', `The upgrade script can't be started: ${message}`, { hint }),
          );
        });
        socket.on('close', () => resolve());
        socket.end(words.join(' '), () => socket.destroy());
      }),
  );
}
