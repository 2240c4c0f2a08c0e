-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- Forward authentication: asks a pool whether a request may pass, and leaves the answer in variables.
-- Without an answer, txn.checked stays unset, and haproxy.cfg refuses the request.

local dropped = {}
for name in ("connection content-length expect te transfer-encoding upgrade x-forwarded-method x-forwarded-uri shoal-pool"):gmatch("%S+") do
    dropped[name] = true
end

local function question(txn, pool)
    local lines = {
        "GET " .. txn:get_var("txn.question") .. " HTTP/1.1",
        "Shoal-Pool: " .. pool,
        "X-Forwarded-Method: " .. txn.sf:method(),
        "X-Forwarded-Uri: " .. txn.sf:pathq(),
    }
    for line in txn.sf:req_hdrs():gmatch("[^\r\n]+") do
        if not dropped[line:match("^[^:]*"):lower()] then lines[#lines + 1] = line end
    end
    return table.concat(lines, "\r\n") .. "\r\n\r\n"
end

-- The status, and the lists of values by header name in lower case. Nothing if the answer is incomplete.
local function answer(socket)
    local status, headers
    for line in function() return (socket:receive("*l")) end do
        if not status then
            status, headers = tonumber(line:match("^HTTP/%S+ (%d+)")) or 0, {}
        elseif line ~= "" then
            local name, value = line:match("^([^:]*):%s*(.*)$")
            name = name:lower()
            headers[name] = headers[name] or {}
            table.insert(headers[name], value)
        elseif status // 100 == 1 then
            status = nil
        else
            return status, headers
        end
    end
end

-- `copies` has pairs such as Answer-Header=Request-Header. Of two with the same target, the later one wins.
-- With "-" as its source, a header is only removed.
core.register_action("shoal_check", { "http-req" }, function(txn, address, pool, copies)
    local socket = core.tcp()
    txn:set_priv(socket)
    socket:settimeout(5)
    local status, headers
    if socket:connect(address) and socket:send(question(txn, pool)) then status, headers = answer(socket) end
    socket:close()
    if not status then return end

    local function first(name)
        local value = (headers[name:lower()] or {})[1]
        return value ~= "" and value or nil
    end
    if status // 100 == 2 then
        local targets = copies:lower() .. ","
        for sent in pairs(txn.http:req_get_headers()) do
            -- Some backends read "_" as "-".
            if targets:find("=" .. sent:gsub("_", "-") .. ",", 1, true) then txn.http:req_del_header(sent) end
        end
        for from, to in copies:gmatch("([^,=]+)=([^,]+)") do
            if from ~= "-" and first(from) then txn.http:req_set_header(to, first(from)) end
        end
    end
    if first("Location") then txn:set_var("txn.location", first("Location")) end
    if first("WWW-Authenticate") then txn:set_var("txn.challenge", first("WWW-Authenticate")) end
    for index, cookie in ipairs(headers["set-cookie"] or {}) do txn:set_var("txn.cookie" .. index, cookie, true) end
    txn:set_var("txn.checked", status)
end, 3)
