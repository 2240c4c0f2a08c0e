import { type Address, callHoldSeconds, formatAddress } from '@shoal/common';

/** Where the calls of one link go. */
export interface LinkMembers {
  /** See `poolOf`. */
  readonly pool: string;
  readonly servers: readonly (Address & { readonly isBackup: boolean })[];
  /** Calls wait until then, in seconds since the epoch. 0: they don't. */
  readonly heldUntil: number;
}

/** The file `members`, which the proxy reads while it runs. */
export function callMembersFile(links: readonly LinkMembers[]): string {
  const wordOf = (server: LinkMembers['servers'][number]): string =>
    formatAddress(server) + (server.isBackup ? '/backup' : '');
  const lineOf = ({ pool, heldUntil, servers }: LinkMembers): string =>
    `${[pool, heldUntil, ...servers.map(wordOf)].join(' ')}\n`;
  return links.map(lineOf).join('');
}

/** The file `follow-members.lua`. Decision 0125 explains why it exists. */
export const followMembers: string = String.raw`-- Written by Shoal. Changes are overwritten.
-- A line of the file "members" has a pool, the time until which its calls are held, and its members as host:port.
-- Those that only get calls which the others can't take end in "/backup".

-- A place is the servers with the same name in the backends of a pool. The first of them is checked.
local pools, text, read_at = {}, nil, 0

local function now()
    local time = core.now()
    return time.sec + time.usec / 1e6
end

-- haproxy's own clock falls behind whenever the process has to wait for a processor.
local function is_held(pool)
    local left = pool.held_until - os.time()
    return left > 0 and left <= ${callHoldSeconds + 1}
end

local function host_and_port(member)
    local host, port = member:match("^%[?(.-)%]?:(%d+)$")
    return host, tonumber(port)
end

-- An unused place, or else the one that has been draining longest.
local function free_place(pool)
    local oldest
    for _, place in ipairs(pool.places) do
        if not place.member then return place end
        if place.left_at and not (oldest and oldest.left_at <= place.left_at) then oldest = place end
    end
    return oldest
end

local function update(pool)
    local wanted, present = {}, {}
    for _, member in ipairs(is_held(pool) and {} or pool.members) do wanted[member] = true end
    for _, place in ipairs(pool.places) do
        if wanted[place.member] then
            present[place.member] = true
            if place.left_at then place[1]:set_ready() end
            place.left_at = nil
        elseif place.member and not place.left_at then
            place[1]:set_drain()
            place.left_at = now()
        end
    end
    for member in pairs(wanted) do
        local place = not present[member] and free_place(pool)
        if place then
            place[1]:set_maint()
            for _, server in ipairs(place) do server:set_addr(host_and_port(member)) end
            place[1]:set_ready()
            place.member, place.left_at, place.timeouts, place.is_down = member, nil, 0, false
        end
    end
    -- "preferred" chooses the server for a first attempt. The weights lead the retries to the backups.
    pool.preferred = {}
    for number, place in ipairs(pool.places) do
        local weight = pool.backups[place.member] and "256" or "1"
        for _, server in ipairs(weight ~= (place.weight or "1") and place or {}) do server:set_weight(weight) end
        place.weight = weight
        local is_usable = place.member and not place.left_at and not place.is_down
        if next(pool.backups) and is_usable and weight == "1" then table.insert(pool.preferred, "s" .. number) end
    end
end

local function read_members()
    read_at = now()
    local file = io.open("members")
    if not file then return end
    local found = file:read("a")
    file:close()
    if found == text then return end
    text = found
    for _, pool in pairs(pools) do pool.members, pool.backups, pool.held_until = {}, {}, 0 end
    for name, held_until, members in text:gmatch("(%S+) (%d+)([^\n]*)\n") do
        local pool = pools[name] or { members = {}, backups = {} }
        pool.held_until = tonumber(held_until)
        for member, mark in members:gmatch("([^%s/]+)(%S*)") do
            table.insert(pool.members, member)
            if mark ~= "" then pool.backups[member] = true end
        end
    end
    for _, pool in pairs(pools) do update(pool) end
end

local function is_unused(place)
    for _, server in ipairs(place) do
        if server:get_stats().scur > 0 then return false end
    end
    return true
end

-- A place is checked until its last connection has ended. Clients of a lost host would otherwise wait for minutes.
local function watch(place)
    local stats = place[1]:get_stats()
    local check = stats.check_status or ""
    place.is_down = stats.status:find("^DOWN") ~= nil
    if check:find("OK") or (stats.last_chk or ""):find("refused") then place.timeouts = 0 end
    if check:find("L4TOUT") then place.timeouts = place.timeouts + 1 end
    if place.timeouts >= 4 then
        for _, server in ipairs(place.unlimited) do server:shut_sess() end
    end
    if place.left_at and is_unused(place) then
        place[1]:set_maint()
        place.member, place.left_at = nil, nil
    end
end

core.register_init(function()
    for _, kind in ipairs({ "http", "stream", "h2", "tcp" }) do
        for name, backend in pairs(core.backends) do
            name = name:match("^(.*)%." .. kind .. "$")
            for id, server in pairs(name and backend.servers or {}) do
                pools[name] = pools[name] or { places = {}, members = {}, backups = {}, preferred = {}, held_until = 0, turn = 0 }
                local places, number = pools[name].places, tonumber(id:match("%d+"))
                if number then
                    places[number] = places[number] or { unlimited = {} }
                    table.insert(places[number], server)
                    if kind == "stream" or kind == "tcp" then table.insert(places[number].unlimited, server) end
                end
            end
        end
    end
    read_members()
end)

core.register_task(function()
    while true do
        core.msleep(1000)
        pcall(read_members)
        for _, pool in pairs(pools) do
            for _, place in ipairs(pool.places) do
                if place.member then pcall(watch, place) end
            end
            pcall(update, pool)
        end
    end
end)

core.register_action("read-members", { "http-req" }, read_members)

-- Without a name, or if that server has just gone down, haproxy chooses by itself.
core.register_fetches("preferred", function(_, name)
    local pool = pools[name]
    if #pool.preferred == 0 then return "" end
    pool.turn = pool.turn % #pool.preferred + 1
    return pool.preferred[pool.turn]
end)

-- If an attempt times out, haproxy closes a reused connection without an answer. So none is made at a lost host.
local function reachable(pool)
    local lost, members = {}, {}
    for _, place in ipairs(pool.places) do
        if place.member then lost[place.member] = place.timeouts > 0 end
    end
    for _, member in ipairs(pool.members) do
        if not lost[member] then table.insert(members, member) end
    end
    return members
end

-- For a pool without a server that is up, and for every call in a process that was reloaded away.
core.register_action("await-member", { "http-req", "tcp-req" }, function(txn, name)
    local pool, began = pools[name], now()
    -- If the client leaves meanwhile, haproxy skips the rest of this action.
    txn:set_var("txn.refusal", "abandoned")
    while true do
        if math.abs(now() - read_at) > 0.1 then read_members() end
        if not is_held(pool) then break end
        -- HAProxy 2.6 can miss the end of a very short sleep.
        core.msleep(150)
        txn:set_var("txn.held", ("%.3f"):format(now() - began))
    end
    -- A process that was reloaded away checks nothing any more.
    local members = txn.sf:stopping() == "1" and pool.members or reachable(pool)
    if #members == 0 then return txn:set_var("txn.refusal", #pool.members == 0 and "empty" or "lost") end
    txn:unset_var("txn.refusal")
    pool.turn = pool.turn % #members + 1
    local host, port = host_and_port(members[pool.turn])
    txn:set_var("txn.host", host)
    txn:set_var("txn.port", port)
end, 1)
`;
