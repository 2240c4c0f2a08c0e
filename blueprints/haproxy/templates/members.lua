-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- Points haproxy's servers at the members in the file $SHOAL_MEMBERS, without a reload. It has a section for each pool:
--
--   [BACKEND/PREFIX] WORDS
--   HOST PORT WORDS
--
-- A place is the servers PREFIX1, or PREFIX2 and so on, in all variants of a backend. An unused one is at 127.0.0.1:1.
-- A member can have the word weight=N. In a pool with the word await-check, a new member must first pass a check.
-- The agent's local proxies load this program too: run `npm run gen` after a change.

local path = os.getenv("SHOAL_MEMBERS")
-- The first variant that a backend has is the one that checks its servers.
local variants = { "", "_any", "_grpc", "_stream", ".http", ".stream", ".h2", ".tcp" }
local unused = "127.0.0.1:1"
-- How long an update may keep others waiting, in seconds. haproxy ends an action whose client has left.
local longest_update = 5

-- Programs that are loaded later can replace `select`, `drains` and `keeps_unlisted`.
local M = {
    -- By name. Each has `places`, `members` and `words`.
    pools = {},
    -- The members that should get connections now.
    select = function(pool) return pool.members end,
    -- A member that leaves stays checked until `release`. But haproxy would still send it clients with its cookie.
    drains = false,
    -- The file changes before a reload. A pool that the next configuration lacks has to serve until then.
    keeps_unlisted = true,
}
shoal_members = M

local applied_text, ordered, changes, busy_since = nil, {}, {}, nil

local function each(place, method, ...)
    for _, server in ipairs(place) do server[method](server, ...) end
end

local function variant_of(backend)
    for rank = #variants, 2, -1 do
        if backend:sub(-#variants[rank]) == variants[rank] then return rank, backend:sub(1, -#variants[rank] - 1) end
    end
    return 1, backend
end

-- The configuration may already have members.
local function add_server(backend, name, server)
    local prefix, number = name:match("^(.-)(%d+)$")
    if not number then return end
    local key = backend .. "/" .. prefix
    local pool = M.pools[key] or { name = key, places = {}, members = {}, words = "" }
    M.pools[key] = pool
    local place = pool.places[tonumber(number)]
    if not place then
        local address = server:get_addr()
        place = { name = backend .. "/" .. name, number = tonumber(number), weight = server:get_weight(), notes = {} }
        if address ~= unused then place.address, place.state = address, "serving" end
        pool.places[place.number] = place
    end
    table.insert(place, server)
end

local function find_places()
    local by_rank = {}
    for rank in ipairs(variants) do by_rank[rank] = {} end
    for name, backend in pairs(core.backends) do
        local rank, base = variant_of(name)
        by_rank[rank][base] = backend
    end
    for _, backends in ipairs(by_rank) do
        for base, backend in pairs(backends) do
            for name, server in pairs(backend.servers) do add_server(base, name, server) end
        end
    end
end

-- Lower is better. With the same host, a hash keeps sending it the same clients. A serving place may be the only one.
local function rank_for(member, place)
    if place.state == "serving" then return math.huge end
    if place.state == "draining" then return 3 + place.left_at end
    if not place.address then return 1 end
    return place.address:match("^(.*):") == member.host and 0 or 2
end

local function place_for(member, pool, wanted)
    local best
    for _, place in ipairs(pool.places) do
        local is_better = not best or rank_for(member, place) < rank_for(member, best)
        if is_better and not wanted[place.address] then best = place end
    end
    return best
end

local function set_weight(place, weight)
    if place.weight ~= weight then each(place, "set_weight", tostring(weight)) end
    place.weight = weight
end

-- A server that leaves maintenance is up until a check fails.
local function admit(member, place, pool)
    local awaits_check = pool.words:find("await-check", 1, true)
    if place.address ~= member.address or not place.state then
        if place.state then each(place, "set_maint") end
        each(place, "set_addr", member.host, member.port)
        place.address, place.notes = member.address, {}
    end
    set_weight(place, awaits_check and 0 or member.weight)
    each(place, "set_ready")
    if awaits_check then each(place, "check_force_down") end
    place.state = "serving"
    table.insert(changes, place.name .. ": " .. member.address .. " joins")
end

-- Returns the selected members by their addresses.
local function admit_selected(pool)
    local selected, wanted, present = M.select(pool), {}, {}
    for _, member in ipairs(selected) do wanted[member.address] = member end
    for _, place in ipairs(pool.places) do
        if place.address then present[place.address] = place end
    end
    for _, member in ipairs(selected) do
        -- Without a place, the configuration has more by now, and its reload follows.
        local place = present[member.address] or place_for(member, pool, wanted)
        present[member.address] = place
        if place and (place.state ~= "serving" or place.address ~= member.address) then admit(member, place, pool) end
    end
    return wanted
end

-- Frees the place of a member that has left.
function M.release(place)
    each(place, "set_maint")
    place.state = nil
end

local function dismiss(place)
    table.insert(changes, place.name .. ": " .. place.address .. " leaves")
    if not M.drains then return M.release(place) end
    each(place, "set_drain")
    place.state, place.left_at = "draining", core.now().sec
end

-- All join before any leaves, so that there is always somebody.
local function update()
    local wanted = {}
    changes = {}
    for _, pool in ipairs(ordered) do wanted[pool] = admit_selected(pool) end
    for _, pool in ipairs(ordered) do
        for _, place in ipairs(pool.places) do
            local member = wanted[pool][place.address]
            if place.state == "serving" then
                if member then set_weight(place, member.weight) else dismiss(place) end
            end
        end
    end
end

-- haproxy interrupts a Lua function at any point to run others.
local function exclusively(work)
    while busy_since and math.abs(core.now().sec - busy_since) < longest_update do core.msleep(150) end
    busy_since = core.now().sec
    local is_done, problem = pcall(work)
    busy_since = nil
    if not is_done then core.Warning("members: " .. tostring(problem)) end
end

local function file_text()
    local file = io.open(path)
    if not file then return nil end
    local text = file:read("a")
    file:close()
    return text
end

local function parse(text)
    local pools, listed, members = {}, {}, {}
    for line in text:gmatch("([^\n]*)\n") do
        local name, pool_words = line:match("^%[(%S+)%](.*)")
        local host, port, words = line:match("^(%S+) (%d+)(.*)")
        local pool = M.pools[name]
        if name then
            if pool and not listed[pool] then table.insert(pools, pool) end
            members = pool and listed[pool] and listed[pool].members or {}
            if pool then listed[pool] = { members = members, words = pool_words } end
        elseif host then
            local weight = tonumber(words:match(" weight=(%d+)") or "1")
            table.insert(members, { host = host, port = port, address = host .. ":" .. port, weight = weight, words = words })
        end
    end
    return pools, listed
end

local function read()
    local text = file_text()
    if not text or text == applied_text then return end
    local pools, listed = parse(text)
    for _, pool in pairs(M.pools) do
        local section = listed[pool]
        if not section and not M.keeps_unlisted then table.insert(pools, pool) end
        pool.members, pool.words = section and section.members or {}, section and section.words or ""
    end
    ordered = pools
    update()
    applied_text = text
end

-- Applies the file, if it has changed.
function M.read() exclusively(read) end

-- Call it when `select` may have another result.
function M.update() exclusively(update) end

-- With a chroot, the file isn't found yet. The task then reads it at once.
core.register_init(function()
    find_places()
    read()
end)

core.register_task(function()
    while true do
        M.read()
        core.msleep(1000)
    end
end)

core.register_cli({ "shoal", "members" }, "shoal members [read] : show whether the members' file is applied", function(applet, _, _, action)
    if action == "read" then
        M.read()
        for _, change in ipairs(changes) do applet:send(change .. "\n") end
    end
    local text = file_text()
    applet:send(not text and "outdated: can't read " .. path .. "\n" or text == applied_text and "current\n" or "outdated\n")
end)
