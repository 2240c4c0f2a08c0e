-- Written by Shoal from the blueprint haproxy; changes made here are overwritten.
-- Copies the trailer grpc-status to txn.grpc. haproxy has no fetch for trailers, but it has some for the blocks of a
-- message, and a filter runs while the last blocks are still in the buffer.

-- haproxy 2.4 has no filters.
if not core.register_filter then return end

-- A buffer has 32 KiB, and a block takes at least 8 bytes of it.
local last_position = 4095

local Status = { id = "shoal_grpc_status", flags = filter.FLT_CFG_FL_HTX }
Status.__index = Status

function Status:new()
    return setmetatable({}, Status)
end

function Status:start_analyze(txn, channel)
    if channel:is_resp() and txn:get_var("txn.grpc") then filter.register_data_filter(self, channel) end
end

-- Forwards all data. Without this callback, haproxy 2.6 miscounts what a data filter has forwarded.
function Status:http_payload() end

function Status:http_end(txn)
    local fetch = txn.f
    if fetch:internal_htx_blk_type("tail") ~= "HTX_BLK_EOT" then return end
    for position = 0, last_position do
        local block = tostring(position)
        if fetch:internal_htx_blk_hdrname(block) == "grpc-status" then
            txn:set_var("txn.grpc", fetch:internal_htx_blk_hdrval(block))
            return
        end
    end
end

core.register_filter("shoal_grpc_status", Status, function(status) return status end)
