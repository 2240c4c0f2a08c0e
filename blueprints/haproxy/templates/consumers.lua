-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- Names the consumer of a request by its API key or its token, and keeps this node's part of the cluster's rate limits.
-- All threads share this program. haproxy interrupts tasks and actions at any point, but not converters.

local key_file, service = os.getenv("SHOAL_CONSUMERS"), os.getenv("SHOAL_SERVICE")
local agent_host, agent_port = (os.getenv("SHOAL_AGENT") or ""):match("^%[?(.-)%]?:(%d+)$")
local tick_ms = 500

local function clock()
    local now = core.now()
    return now.sec + now.usec / 1e6
end

-- The status and the body of the agent's answer; nothing if it gives none. `keep` gets the socket.
local function ask_agent(path, body, seconds, keep)
    local socket, answer = core.tcp(), nil
    if keep then keep(socket) end
    socket:settimeout(seconds)
    local request = ("POST /consumers/%s HTTP/1.0\r\nContent-Length: %d\r\n\r\n"):format(path, #body) .. body
    if agent_host and socket:connect(agent_host:find(":") and agent_host .. ":" or agent_host, tonumber(agent_port)) then
        answer = socket:send(request) and socket:receive("*a")
    end
    socket:close()
    return (answer or ""):match("^HTTP/%S+ (%d+).-\r\n\r\n(.*)$")
end

-- API keys. The agent writes a file with a digest, and then lines "HASH CONSUMER END", where 0 is no end.

local names, ends, digest = {}, {}, "none"

local function read_keys()
    -- The first path is that before the chroot.
    local file = io.open(key_file) or io.open("/shoal-consumers")
    if not file then return end
    local first = file:read("l")
    if first ~= digest then
        local new_names, new_ends = {}, {}
        for line in file:lines() do
            local hash, name, ending = line:match("^(%x+) (%S+) (%d+)$")
            if hash then new_names[hash], new_ends[hash] = name, ending ~= "0" and tonumber(ending) or nil end
        end
        ends, names = new_ends, new_names
        digest = first or "none"
    end
    file:close()
end

core.register_converters("shoal_consumer", function(hash)
    local ending = ends[hash]
    return (not ending or ending > core.now().sec) and names[hash] or ""
end)

core.register_fetches("shoal_keys_digest", function() return digest end)

-- Tokens. The agent verifies each one once.

local most_tokens, tokens, older_tokens, token_count = 50000, {}, {}, 0
-- An agent that restarts is waited for this long, in seconds.
local agent_wait = 10

core.register_converters("shoal_bearer", function(hash)
    local known = tokens[hash] or older_tokens[hash]
    return known and known.ending > core.now().sec and known.name or ""
end)

-- Leaves txn.unverified set if the agent can't tell.
core.register_action("shoal_verify", { "http-req" }, function(txn, rule)
    txn:set_var("txn.unverified", true)
    local token, began = txn.sf:req_fhdr("Authorization"):match("^%S+ +(.*)$") or "", clock()
    local status, body
    repeat
        status, body = ask_agent("token/" .. rule, token, agent_wait, function(socket) txn:set_priv(socket) end)
        if not status then core.msleep(250) end
    until status or clock() - began > agent_wait
    if status ~= "200" then return core.Warning("tokens can't be verified: " .. (body or "the agent doesn't answer")) end
    txn:unset_var("txn.unverified")
    local name, seconds = body:match("^(%S+) (%d+)$")
    if not name then return end
    if token_count >= most_tokens then tokens, older_tokens, token_count = {}, tokens, 0 end
    tokens[txn:get_var("txn.bearer")], token_count = { name = name, ending = core.now().sec + tonumber(seconds) }, token_count + 1
    txn:set_var("txn.consumer", name)
end, 1)

-- Limits. Each is a token bucket that holds a second's worth, and that fills at the rate which the agent allows.

local buckets, older_buckets, lists, used = {}, {}, {}, {}

local function add_bucket(list, key, limit)
    if not limit or limit == 0 then return end
    local bucket = buckets[key] or older_buckets[key] or { key = key, limit = limit, rate = limit, tokens = limit, at = 0 }
    buckets[key], list[#list + 1] = bucket, bucket
end

-- The text is "LIMITS|CONSUMER|OWN|OWN". LIMITS has "KEY PER-SECOND PER-CONSUMER" for each, and OWN this consumer's rate there.
-- A consumer's own limits come first, so that what they refuse takes nothing from the others.
local function buckets_for(text)
    local limits, consumer, first, second = text:match("^(.-)|(.-)|(.-)|(.*)$")
    local own, list, shared = { tonumber(first), tonumber(second) }, {}, {}
    for key, per_second, per_consumer in limits:gmatch("(%S+) (%d+) (%d+)") do
        shared[#shared + 1] = { key, tonumber(per_second) }
        if consumer ~= "" then add_bucket(list, consumer .. "@" .. key, own[#shared] or tonumber(per_consumer)) end
    end
    for _, limit in ipairs(shared) do add_bucket(list, limit[1], limit[2]) end
    lists[text] = list
    return list
end

core.register_converters("shoal_admit", function(text)
    local list, now = lists[text] or buckets_for(text), clock()
    for index = 1, #list do
        local bucket = list[index]
        local left, most = bucket.tokens + math.max(0, now - bucket.at) * bucket.rate, bucket.rate > 2 and bucket.rate or math.min(2, bucket.limit)
        bucket.tokens, bucket.at, used[bucket] = left < most and left or most, now, (used[bucket] or 0) + 1
        if bucket.tokens < 1 then return 0 end
    end
    for index = 1, #list do list[index].tokens = list[index].tokens - 1 end
    return 1
end)

-- Without an answer, the rates stay as they are.
local function share_limits(seconds)
    local counts, asked, lines = used, {}, {}
    used = {}
    for bucket, count in pairs(counts) do
        asked[#asked + 1], lines[#lines + 1] = bucket, ("%s %d %.1f"):format(bucket.key, bucket.limit, count / seconds)
    end
    if #asked == 0 then return end
    local status, body = ask_agent("limits/" .. service, table.concat(lines, "\n"), 2)
    local index = 0
    for rate in (status == "200" and body or ""):gmatch("%S+") do
        index = index + 1
        asked[index].rate = tonumber(rate)
    end
end

local function repeat_task(work)
    core.register_task(function()
        local last = clock()
        while true do
            core.msleep(tick_ms)
            local now = clock()
            local is_done, problem = pcall(work, math.max(now - last, tick_ms / 1000))
            if not is_done then core.Warning("consumers: " .. tostring(problem)) end
            last = now
        end
    end)
end

core.register_init(read_keys)
repeat_task(read_keys)
repeat_task(share_limits)

-- Forgets the buckets that aren't used.
core.register_task(function()
    while true do
        core.sleep(30)
        older_buckets = buckets
        buckets, lists = {}, {}
    end
end)
