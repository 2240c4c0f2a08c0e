import { callHoldSeconds } from '@shoal/common';

/** The weight of a member that only gets the calls which the others can't take. */
export const backupWeight = 256;

/** The file `calls.lua`, which needs `members.lua`. Decision 0125 explains why it exists. */
export const callsProgram: string = `-- Written by Shoal. Changes are overwritten.
-- Holds calls, prefers members, and notices lost hosts. A pool with the word held=TIME holds its calls until then.

local members, read_at = shoal_members, 0

local function now()
    local time = core.now()
    return time.sec + time.usec / 1e6
end

-- haproxy's own clock falls behind whenever the process has to wait for a processor.
local function is_held(pool)
    local left = tonumber(pool.words:match("held=(%d+)") or "0") - os.time()
    return left > 0 and left <= ${callHoldSeconds + 1}
end

members.drains, members.keeps_unlisted = true, false
members.select = function(pool) return is_held(pool) and {} or pool.members end

local function is_unused(place)
    for _, server in ipairs(place) do
        if server:get_stats().scur > 0 then return false end
    end
    return true
end

-- A place is checked until its last connection has ended. Clients of a lost host would otherwise wait for minutes.
local function watch(place)
    local stats, notes = place[1]:get_stats(), place.notes
    local check = stats.check_status or ""
    notes.is_down = stats.status:find("^DOWN") ~= nil
    if check:find("OK") or (stats.last_chk or ""):find("refused") then notes.timeouts = nil end
    if check:find("L4TOUT") then notes.timeouts = (notes.timeouts or 0) + 1 end
    for _, server in ipairs((notes.timeouts or 0) >= 4 and place or {}) do
        -- The other backends have tcp-ut.
        local backend = server:get_stats().pxname
        if backend:find("%.stream$") or backend:find("%.tcp$") then server:shut_sess() end
    end
    -- Its member may return while the connections are counted.
    if place.state == "draining" and is_unused(place) and place.state == "draining" then members.release(place) end
end

core.register_task(function()
    while true do
        core.msleep(1000)
        for _, pool in pairs(members.pools) do
            for _, place in ipairs(pool.places) do
                if place.state then pcall(watch, place) end
            end
        end
        -- A hold also ends without the agent.
        members.update()
    end
end)

core.register_action("read-members", { "http-req" }, function() members.read() end)

local function next_of(list, pool)
    pool.turn = (pool.turn or 0) % #list + 1
    return list[pool.turn]
end

-- The server for a first attempt; the weights lead the retries to the backups. Without a name, or if that server has
-- just gone down, haproxy chooses by itself.
core.register_fetches("preferred", function(_, name)
    local pool, preferred, has_backups = members.pools[name .. "/s"], {}, false
    for _, place in ipairs(pool.places) do
        if place.state == "serving" and place.weight == ${backupWeight} then
            has_backups = true
        elseif place.state == "serving" and not place.notes.is_down then
            table.insert(preferred, place)
        end
    end
    return has_backups and #preferred > 0 and "s" .. next_of(preferred, pool).number or ""
end)

-- If an attempt times out, haproxy closes a reused connection without an answer. So none is made at a lost host.
local function reachable(pool)
    local lost, found = {}, {}
    for _, place in ipairs(pool.places) do
        if place.state then lost[place.address] = place.notes.timeouts end
    end
    for _, member in ipairs(pool.members) do
        if not lost[member.address] then table.insert(found, member) end
    end
    return found
end

-- For a pool without a server that is up, and for every call in a process that was reloaded away.
core.register_action("await-member", { "http-req", "tcp-req" }, function(txn, name)
    local pool, began = members.pools[name .. "/s"], now()
    -- If the client leaves meanwhile, haproxy skips the rest of this action.
    txn:set_var("txn.refusal", "abandoned")
    while true do
        if math.abs(now() - read_at) > 0.1 then
            read_at = now()
            members.read()
        end
        if not is_held(pool) then break end
        -- HAProxy 2.6 can miss the end of a very short sleep.
        core.msleep(150)
        txn:set_var("txn.held", ("%.3f"):format(now() - began))
    end
    -- A process that was reloaded away checks nothing any more.
    local able = txn.sf:stopping() == "1" and pool.members or reachable(pool)
    if #able == 0 then return txn:set_var("txn.refusal", #pool.members == 0 and "empty" or "lost") end
    txn:unset_var("txn.refusal")
    local member = next_of(able, pool)
    txn:set_var("txn.host", member.host)
    txn:set_var("txn.port", tonumber(member.port))
end, 1)
`;
