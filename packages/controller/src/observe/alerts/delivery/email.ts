import { hostname } from 'node:os';
import { createRedactor, messageOf, parseAddress, ShoalError } from '@shoal/common';
import { readSecretFile } from '../../../base/config/secret-file.js';
import type { ReceiverSettings } from '../settings.js';
import { messageText, messageTitle } from './message-text.js';
import type { Receiver } from './receiver.js';

const smtpsPort = 465;

/** Sends messages by SMTP. A password is only sent to a server with a valid certificate. */
export function createEmail(settings: Extract<ReceiverSettings, { readonly kind: 'email' }>): Receiver {
  const { to, from, server, login, helo } = settings;
  // With a short host name, the library would greet as [127.0.0.1], which some relays refuse.
  const name = helo ?? (hostname().includes('.') ? hostname() : from.slice(from.indexOf('@') + 1));
  const { host, port } = parseAddress(server);
  return {
    name: `email ${to}`,
    send: async (message, signal) => {
      const password = login === undefined ? undefined : await readSecretFile(login.passwordFile);
      // Most controllers never send an e-mail.
      const { createTransport } = await import('nodemailer');
      const transport = createTransport({
        host,
        port,
        name,
        secure: port === smtpsPort,
        requireTLS: login !== undefined,
        // Without a password, an unverified encryption is better than none.
        tls: { rejectUnauthorized: login !== undefined || port === smtpsPort },
        ...(login === undefined ? {} : { auth: { user: login.user, pass: password } }),
        disableFileAccess: true,
        disableUrlAccess: true,
      });
      try {
        await transport.sendMail({
          from: { name: 'Shoal', address: from },
          to,
          subject: messageTitle(message),
          text: messageText(message),
          headers: { 'Auto-Submitted': 'auto-generated' },
          signal,
        });
      } catch (thrown) {
        // Some servers repeat what they received.
        const secrets = password === undefined ? [] : [{ name: 'password', value: password }];
        throw new ShoalError('alert-not-sent', createRedactor(secrets).text(messageOf(thrown)));
      } finally {
        transport.close();
      }
    },
  };
}
