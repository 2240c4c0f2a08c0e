export { type BlockedPorts, blockedPorts } from './blocked-ports.js';
export { type Firewall, firewallScript, parseFirewall } from './read-firewall.js';
