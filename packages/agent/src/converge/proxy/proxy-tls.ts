import type { ProxyTls } from '@shoal/common';
import { clientRules, postgresqlActions } from './postgresql-tls.js';

/** How a local proxy encrypts for its clients. */
export interface TlsOptions extends ProxyTls {
  /** The path of a Unix socket that the proxy may create. */
  readonly socket: string;
}

/**
 * The section of `haproxy.cfg` that takes plain connections, and makes TLS connections to `socket`. `entrance`: its
 * lines that admit clients. `waitSeconds`: how long the other end may take to find a primary.
 */
export function tlsSection(
  { serverName, isDirect, socket }: TlsOptions,
  entrance: string,
  waitSeconds: number,
): string {
  return `
listen clients
${entrance}  maxconn 8000
  retries 0
  timeout connect ${waitSeconds}s
  log stdout format raw local0 info
  option dontlognull
${isDirect ? '' : clientRules}.if version_atleast(2.5)
  tcp-response content set-log-level silent
  log-format "no connection to the primary (%ts): %[bc_err_str] %[ssl_bc_err_str]"
.else
  option dontlog-normal
  log-format "a connection failed (%ts)"
.endif
  server tls unix@${socket} ssl verify required ca-file ca.pem verifyhost ${serverName}
`;
}

/** The Lua file that the section needs. */
export function tlsProgram({ isDirect }: ProxyTls): { readonly name: string; readonly text: string } {
  const text = `-- Written by Shoal. Changes are overwritten.\n\n${isDirect ? '' : postgresqlActions}${followCa}`;
  return { name: isDirect ? 'tls.lua' : 'postgresql-tls.lua', text };
}

const followCa = `local function read_ca()
    local file = io.open("ca.pem")
    if not file then return end
    local text = file:read("a")
    file:close()
    return text
end

-- HAProxy only reads the CA when it starts. systemd starts it again, and holds new connections meanwhile.
local loaded_ca = read_ca()
core.register_task(function()
    while (read_ca() or loaded_ca) == loaded_ca do core.msleep(1000) end
    core.Info("restarting to load the renewed CA")
    os.exit(0)
end)
`;
