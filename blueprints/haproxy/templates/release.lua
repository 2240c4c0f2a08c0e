-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- During a release: asks this host's agent where a request goes. The agent delays its answer to hold the request.
-- Without an answer, txn.instance stays unset, and the request goes to its pool as usual.

-- Answers about assets are used for a quarter of a second. The agent knows of a new member longer before haproxy does.
local cache, cached_at = {}, 0

local function current_cache()
    local now = core.now()
    local quarter = now.sec * 4 + now.usec // 250000
    if quarter ~= cached_at then cache, cached_at = {}, quarter end
    return cache
end

-- While the agent doesn't answer, only one request in this time waits for it.
local retry_seconds, retry_at = 5, nil

-- The headers of the answer that start with "Shoal-".
local function ask(txn, agent, question, seconds)
    if retry_at and core.now().sec < retry_at then return {} end
    retry_at = retry_at and core.now().sec + retry_seconds
    local socket, answer, is_complete = core.tcp(), {}, false
    txn:set_priv(socket)
    local host, port = agent:match("^%[?(.-)%]?:(%d+)$")
    socket:settimeout(seconds)
    if socket:connect(host:find(":") and host .. ":" or host, tonumber(port)) and socket:send(question) then
        for line in function() return (socket:receive("*l")) end do
            is_complete = line == ""
            if is_complete then break end
            local name, value = line:match("^Shoal%-(%a+): (.*)$")
            if name then answer[name] = value end
        end
    end
    socket:close()
    retry_at = not is_complete and core.now().sec + retry_seconds or nil
    return answer
end

core.register_action("shoal_release", { "http-req" }, function(txn, agent, path, seconds)
    local asset = txn:get_var("txn.asset")
    local question = ("GET %s HTTP/1.0\r\nShoal-Host: %s\r\nShoal-Scheme: %s\r\nShoal-Asset: %s\r\n\r\n"):format(
        path, txn.sf:req_fhdr("Host"), txn.sf:req_fhdr("X-Forwarded-Proto"), asset or "")
    local known = asset and current_cache() or {}
    -- If the client leaves meanwhile, haproxy skips the rest of this action.
    txn:set_var("txn.instance", "abandoned")
    local answer = known[question] or ask(txn, agent, question, tonumber(seconds))
    txn:unset_var("txn.instance")
    known[question] = { Instance = answer.Instance }
    if answer.Held then txn:set_var("txn.held", answer.Held) end
    if answer.Instance then txn:set_var("txn.instance", (answer.Instance:gsub("[][]", ""))) end
end, 3)
