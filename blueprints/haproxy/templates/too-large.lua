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
