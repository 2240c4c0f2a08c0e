-- Requests with varied paths, clients and user agents, for wrk with one thread: wrk -s busy-load.lua URL [-- RATE]
local ffi = require("ffi")
ffi.cdef("int clock_gettime(int clock, long *time);")

local random = math.random
local sections = { "products", "cart", "search", "account/orders", "api/v2/prices", "api/v2/stock", "images" }
local browsers = {
  "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/%d.0.0.0 Safari/537.36",
  "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/%d.0.0.0 Mobile Safari/537.36",
  "Mozilla/5.0 (X11; Linux x86_64; rv:109.0) Gecko/20100101 Firefox/%d.0",
  "shop-app/4.%d okhttp/4.12.0",
}
local clients = {}

local function pick(list)
  return list[random(#list)]
end

local function monotonic_ms()
  local time = ffi.new("long[2]")
  ffi.C.clock_gettime(1, time)
  return tonumber(time[0]) * 1e3 + tonumber(time[1]) / 1e6
end

function init(args)
  for index = 1, 5000 do
    local headers = "X-Forwarded-For: 198.%d.%d.%d\r\nUser-Agent: " .. pick(browsers)
    clients[index] = headers:format(random(18, 19), random(0, 255), random(254), random(110, 140))
  end
  local rate = tonumber(args[1])
  if rate == nil then return end
  local due = 0
  function delay()
    local now = monotonic_ms()
    due = math.max(now, due + 1000 / rate)
    return due - now
  end
end

function request()
  local query = random(4) == 1 and ("?page=%d&ref=%x"):format(random(40), random(2 ^ 24)) or ""
  local referer = random(2) == 1 and ("Referer: https://shop.example/shop/%s\r\n"):format(pick(sections)) or ""
  local text = "GET /shop/%s/%d%s HTTP/1.1\r\nHost: shop.example\r\n%s\r\n%s\r\n"
  return text:format(pick(sections), random(100000), query, pick(clients), referer)
end

function done(summary, latency)
  local errors = summary.errors
  local failed = errors.connect + errors.read + errors.write + errors.status + errors.timeout
  local json = '{"requests":%d,"failed":%d,"seconds":%f,"p99Ms":%f}'
  print(json:format(summary.requests, failed, summary.duration / 1e6, latency:percentile(99) / 1e3))
end
