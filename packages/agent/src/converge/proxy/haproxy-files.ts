import type { ProxyTarget } from '@shoal/common';
import { noPrimary } from './local-proxy.js';
import { loadMembers, membersFile, unusedServer } from './members-file.js';
import { startTlsRules } from './postgresql-tls.js';
import { type TlsOptions, tlsProgram, tlsSection } from './proxy-tls.js';

/** How long a new connection waits for a primary: longer than a failover with default settings. */
const holdSeconds = 20;
/** How long a primary's host may ignore all probes before its connections are closed. */
const lostSeconds = 25;

/** The file `members`, which the proxy reads while it runs. */
export function candidatesFile(
  { port, checkPort, checkPath }: ProxyTarget,
  hosts: readonly string[],
): string {
  return membersFile([
    { name: 'primary', members: hosts.map((host) => ({ host, port, words: [checkPort, checkPath] })) },
  ]);
}

/** What `haproxy.cfg` depends on. */
export interface ProxyOptions {
  /** A file with the networks that may connect. Default: all. */
  readonly clients?: string | undefined;
  /** Default: the proxy passes everything through unchanged. */
  readonly tls?: TlsOptions | undefined;
}

/**
 * The file `haproxy.cfg`. HAProxy must start in its directory, with the sockets for clients and for its status as
 * descriptors 3 and 4.
 */
export function haproxyConfig({ clients, tls }: ProxyOptions = {}): string {
  const admit = clients === undefined ? '' : `  tcp-request connection reject unless { src -f ${clients} }\n`;
  const entrance = `  bind fd@3\n${admit}`;
  const toPrimary = tls?.isDirect
    ? '  default_backend primary\n\nbackend primary\n'
    : tls
      ? startTlsRules
      : '';
  // With TLS, each client's connection passes the proxy twice.
  return `# Written by Shoal. Changes are overwritten.
global
  nbthread 1
  maxconn ${tls ? 16_100 : 8000}
  no strict-limits
  ${loadMembers('members').join('\n  ')}
  lua-load find-primary.lua
${tls ? `  lua-load ${tlsProgram(tls).name}\n` : ''}
defaults
  timeout connect 3s
  timeout client 24d
  timeout server 24d
  timeout client-fin 30s
  option tcpka
${tls ? tlsSection(tls, entrance, holdSeconds + 10) : ''}
${tls ? `frontend encrypted\n  bind unix@${tls.socket} mode 600\n` : `listen primary\n${entrance}`}  tcp-request inspect-delay ${holdSeconds + 5}s
  tcp-request content lua.await-primary
  tcp-request content reject unless { lua.primary -m str usable }
${toPrimary}  srvtcpka-idle ${lostSeconds - 15}s
  srvtcpka-intvl 5s
  srvtcpka-cnt 3
  server s1 ${unusedServer}

frontend status
  mode http
  bind fd@4
  timeout client 10s
  http-request return status 200 if { lua.primary -m str usable }
  http-request return status 503 hdr Shoal-Reason "${noPrimary}"
`;
}

/** The file `find-primary.lua`, which needs `members.lua`. Decision 0089 explains why it replaces HAProxy's own checks. */
export const findPrimary: string = String.raw`-- Written by Shoal. Changes are overwritten.
-- Selects the member that is the primary. A member's words are the port and path of its check.

local members, watchers = {}, {}
-- is_confirmed: it is a member, and its check succeeds. is_usable: connections go there.
local primary, is_confirmed, is_usable = nil, false, false
-- By member: the header Shoal-Generation of its last answer.
local generations = {}
local checks_begun, checks_done, checked_at, seconds = 0, 0, 0, 0

local function now()
    local time = core.now()
    return time.sec + time.usec / 1e6
end

local function read_members()
    shoal_members.read()
    local found = {}
    for _, member in ipairs(shoal_members.pools["primary/s"].members) do
        found[member.host .. " " .. member.port .. member.words] = true
    end
    if next(found) then members = found end
end

local function fields(member)
    return member:match("(%S+) (%d+) (%d+) (%S+)")
end

-- The primary stays selected if it leaves the list, until it is replaced.
shoal_members.keeps_unlisted = false
shoal_members.select = function()
    if not primary then return {} end
    local host, port = fields(primary)
    return { { host = host, port = port, address = host .. ":" .. port, weight = 1 } }
end

local function close_connections()
    core.backends.primary.servers.s1:shut_sess()
end

local function read_head(socket)
    local head = socket:receive("*l")
    local line = head
    while line and line ~= "" do
        line = socket:receive("*l")
        head = head .. "\n" .. (line or "")
    end
    return head
end

-- The head of the answer to a request. Without a request: whether the port accepts a connection.
local function exchange(host, port, request)
    local socket = core.tcp()
    socket:settimeout(1)
    local is_done, answer = pcall(function()
        return socket:connect(host .. ":" .. port) and (not request or socket:send(request) and read_head(socket))
    end)
    socket:close()
    return is_done and answer
end

local function is_superseded(member)
    for other in pairs(members) do
        if (generations[other] or 0) > (generations[member] or 0) then return true end
    end
    return false
end

-- nil: it doesn't answer.
local function is_primary(member)
    local host, _, port, path = fields(member)
    local head = exchange(host, port, "GET " .. path .. " HTTP/1.0\r\n\r\n")
    local status = head and head:match("^HTTP/%S+ (%d)")
    if status then generations[member] = tonumber(head:lower():match("\nshoal%-generation: *(%d+)") or "") end
    if is_superseded(member) then return false end
    if status then return status == "2" or status == "3" end
end

local function use(member)
    local is_another = not primary or primary:match("%S+ %d+") ~= member:match("%S+ %d+")
    primary, is_confirmed, is_usable = member, true, not is_another
    if is_another then
        -- Clients of a lost host would wait for minutes.
        close_connections()
        shoal_members.update()
    end
    core.Info("the primary is " .. fields(member))
    is_usable, checks_done = true, checks_begun
end

local function check()
    checks_begun = checks_begun + 1
    local number, host, port = checks_begun, fields(primary)
    local answer = is_primary(primary)
    -- Only the program that answers checks may be down.
    local serves = answer or (answer == nil and exchange(host, port))
    if number <= checks_done or not is_usable then return end
    if not serves then core.Warning(host .. " is no longer the primary, or doesn't answer") end
    is_confirmed, is_usable, checks_done, checked_at = answer and members[primary], serves, number, now()
end

-- Each member has a task, so that a silent one delays no other.
local function watch(member)
    local watcher = { seen = seconds, asked = seconds }
    watchers[member] = watcher
    core.register_task(function()
        while watchers[member] == watcher and (members[member] or member == primary and is_usable) do
            watcher.seen = seconds
            if member == primary and is_usable then
                if math.abs(now() - checked_at) > 0.9 then check() end
            elseif not is_confirmed then
                if is_primary(member) and not is_confirmed then use(member) end
            elseif generations[primary] and seconds - watcher.asked >= 5 then
                -- A primary that is cut off from a newer generation still passes its check.
                watcher.asked = seconds
                is_primary(member)
            end
            core.msleep(200)
        end
    end)
end

core.register_task(function()
    while true do
        seconds = seconds + 1
        -- By itself, Lua collects closed sockets ever more rarely, and the process keeps growing.
        collectgarbage()
        read_members()
        for member in pairs(members) do
            -- This also replaces a task that has failed or is stuck.
            if not watchers[member] or seconds - watchers[member].seen > 5 then watch(member) end
        end
        core.msleep(1000)
    end
end)

-- Linux sends no keepalive probes while data is unacknowledged, so new connections probe the host instead. A limit for
-- unacknowledged data (tcp-ut) would also end a connection whose server is waiting for a lock, and doesn't read.
core.register_task(function()
    local heard = seconds
    while true do
        if primary and not is_usable then
            local host, port, check_port = fields(primary)
            if exchange(host, check_port) or exchange(host, port) then heard = seconds end
        end
        if is_usable or not primary then heard = seconds end
        -- The failed check and the last probes add a few seconds.
        if seconds - heard >= ${lostSeconds - 5} then close_connections() end
        core.msleep(1000)
    end
end)

-- Clients reconnect as soon as a primary shuts down, so a new connection needs a fresh check.
core.register_action("await-primary", { "tcp-req" }, function()
    local deadline = seconds + ${holdSeconds}
    if is_confirmed and math.abs(now() - checked_at) > 0.01 then check() end
    -- HAProxy 2.6 can miss the end of a very short sleep, and then waits for the inspect-delay.
    while not is_usable and seconds < deadline do core.msleep(150) end
end)

core.register_fetches("primary", function() return is_usable and "usable" or "none" end)
`;
