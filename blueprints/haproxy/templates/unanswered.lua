-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- Answers a request whose backend has failed without an answer. On a reused or HTTP/2 connection, haproxy would ask the
-- client to send the request again, and log nothing.

-- Lua isn't told why the connection has ended. haproxy's timer starts a moment before txn.sent.
local function has_timed_out(txn)
    local sent = txn:get_var("txn.sent")
    return sent and txn.f:date(0, "ms") - sent >= txn.f:cur_server_timeout() - 20
end

local function respond_for_backend(txn)
    local status, body = 502, "the service closed the connection without an answer\n"
    if has_timed_out(txn) then status, body = 504, "the service didn't answer in time\n" end
    local headers = { ["content-type"] = { "text/plain" }, ["cache-control"] = { "no-store" } }
    txn:done(txn:reply({ status = status, headers = headers, body = body }))
end

core.register_action("shoal_unanswered", { "tcp-res" }, function(txn)
    -- The client has left. haproxy 2.4 doesn't show that.
    if txn.req.may_recv and not txn.req:may_recv() then return end
    -- haproxy reports timeouts itself, unless the backend closes at that very moment. Only a write can't risk that.
    if has_timed_out(txn) and not txn:get_var("txn.once") then return end
    -- Ends the request's side. Otherwise a filter, such as compression, would wait for it forever.
    pcall(txn.done, txn)
    respond_for_backend(txn)
end)

-- Closes the socket of shoal_check or shoal_release, whose client has left before the answer. An answer that nobody
-- reads makes haproxy 2.6 spin, and then crash.
core.register_action("shoal_cancel", { "http-req" }, function(txn) txn:get_priv():close() end)

-- haproxy 2.4 has no filters.
if not core.register_filter then return end

-- If the backend fails while a body is still being sent, no rule runs any more, but a filter does.
local Stream = { id = "shoal_stream", flags = filter.FLT_CFG_FL_HTX }
Stream.__index = Stream

function Stream:new()
    return setmetatable({}, Stream)
end

function Stream:end_analyze(txn)
    if txn:get_var("txn.answered") or txn.res:may_recv() then return end
    -- From 2.9, a client that cancels closes both sides at once, and this state tells who began.
    if txn.f.txn_sess_term_state and txn.f:txn_sess_term_state():find("^C") then return end
    respond_for_backend(txn)
end

core.register_filter("shoal_stream", Stream, function(stream) return stream end)
