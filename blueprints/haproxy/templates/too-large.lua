-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- Answers 413, and discards the rest of the body for a while. After haproxy's own 413, the upload is reset, and many
-- clients report only that.

local text, linger_seconds = "the request body is too large\n", 30

core.register_service("shoal_too_large", "http", function(applet)
    applet:set_status(413)
    applet:add_header("content-type", "text/plain")
    applet:add_header("content-length", #text)
    applet:start_response()
    applet:send(text)
    local deadline = core.now().sec + linger_seconds
    while #applet:receive(4096) > 0 and core.now().sec < deadline do end
end)

-- haproxy 2.4 has no filters.
if not core.register_filter then return end

-- Counts a body of unknown length on its way to the backend. Above txn.limit, the backend's connection is closed before
-- the body's end, so that it can't take the part for the whole.
local BodyLimit = { id = "shoal_body_limit", flags = filter.FLT_CFG_FL_HTX }
BodyLimit.__index = BodyLimit

function BodyLimit:new()
    return setmetatable({}, BodyLimit)
end

function BodyLimit:start_analyze(txn, channel)
    if channel:is_resp() or txn:get_var("txn.size") ~= -1 then return end
    self.remaining = tonumber(txn:get_var("txn.limit"))
    if self.remaining then filter.register_data_filter(self, channel) end
end

function BodyLimit:http_headers(_, message)
    -- What follows is no body, but a WebSocket.
    if message:is_resp() and message:get_stline().code == "101" then self.remaining = math.huge end
end

function BodyLimit:http_payload(txn, message)
    -- message:input() would also count the mark of the body's end.
    self.remaining = self.remaining - #(message:body() or "")
    if self.remaining >= 0 then return end
    txn:set_var("txn.over_limit", true)
    -- Here, haproxy ignores a returned filter.ERROR, and discards the reply of txn:done().
    error("refused a request body over maxBodySize", 0)
end

core.register_filter("shoal_body_limit", BodyLimit, function(limit) return limit end)
