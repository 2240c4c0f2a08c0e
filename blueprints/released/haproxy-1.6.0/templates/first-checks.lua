-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- A new process uses each server until its first check fails, so standbys would get connections.
-- This action holds a connection until each server of its backend is down or has passed, and then sets txn.servers_checked.

local checked = {}

local function is_checked(backend)
    for _, server in pairs(core.backends[backend].servers) do
        -- A server is still up for a moment after its check has failed.
        local stats = server:get_stats()
        if stats.status:find("^UP") and not stats.check_status:find("OK") then return false end
    end
    return true
end

core.register_action("await-first-checks", { "tcp-req" }, function(txn)
    local backend = txn.sf:be_name()
    while not (checked[backend] or is_checked(backend)) do core.msleep(20) end
    checked[backend] = true
    txn:set_var("txn.servers_checked", true)
end)
