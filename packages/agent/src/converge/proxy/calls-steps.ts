import type { LogSource, ManifestService } from '@shoal/common';
import { callsUnit } from './call-links.js';
import { proxyDirectory } from './local-proxy.js';

/** The ids of the steps that write the unit of a caller's proxy, and start it. `CallProxies` writes its other files. */
export const callsStepIds = { unit: 'calls.unit', start: 'calls.start' } as const;

const logDirectory = (caller: string): string => `/var/log/${callsUnit(caller)}`;
const logFile = (caller: string): string => `${logDirectory(caller)}/calls.log`;

/** The log of a caller's proxy. */
export function callsLog(caller: string): LogSource {
  const traffic = { status: 'status', seconds: 'duration' };
  return { source: 'calls', file: logFile(caller), bounded: true, parser: 'json', traffic, isCalls: true };
}

/** The steps of a caller's proxy. They don't depend on its links or their members. `client`: the caller's unit. */
export function callsSteps(caller: string, client: string): ManifestService['steps'] {
  const unit = `${callsUnit(caller)}.service`;
  const content = serviceUnit(caller, client);
  return [
    { id: 'calls.log', type: 'directory', path: logDirectory(caller), mode: '0750' },
    { id: callsStepIds.unit, type: 'file', path: `/etc/systemd/system/${unit}`, content },
    { id: callsStepIds.start, type: 'unit', unit, enabled: true, state: 'started' },
  ];
}

/**
 * It listens before its client starts, and stops after it. HAProxy clears O_APPEND before it logs, so a line end first
 * moves the position to the end of the file.
 */
function serviceUnit(caller: string, client: string): string {
  const unit = callsUnit(caller);
  const addRoutes = "+sh -c 'test ! -s routes || ip -batch routes'";
  return `# Written by Shoal. Changes are overwritten.
[Unit]
Description=Proxy for the calls of ${caller} (Shoal)
After=network.target
Before=${client}
StartLimitIntervalSec=0

[Service]
Type=notify
DynamicUser=yes
WorkingDirectory=${proxyDirectory(unit)}
RuntimeDirectory=${unit}
SyslogIdentifier=haproxy
ExecStartPre=${addRoutes}
ExecStart=sh -c 'echo; exec haproxy -Ws -f haproxy.cfg'
ExecReload=${addRoutes}
ExecReload=sh -c 'kill -USR2 $MAINPID'
ExecStopPost=-+sh -c 'test ! -s routes || sed s/replace/del/ routes | ip -force -batch -'
KillMode=mixed
SuccessExitStatus=143
StandardOutput=append:${logFile(caller)}
StandardError=journal
Restart=always
RestartSec=200ms

[Install]
WantedBy=multi-user.target
`;
}
