/** The rules for plain connections of PostgreSQL's clients. The decision "database URLs" explains them. */
export const clientRules = `  # As long as PostgreSQL waits for a login.
  tcp-request inspect-delay 60s
  # SSLRequest and GSSENCRequest
  tcp-request content lua.decline-encryption if { req.payload(0,8) -m bin 0000000804d2162f 0000000804d21630 }
.if version_atleast(2.5)
  # The client has left, for example because it requires TLS. That isn't the primary's fault.
  tcp-request content set-log-level silent unless { req.len ge 8 }
.endif
  tcp-request content reject unless { req.len ge 8 }
  tcp-response inspect-delay 60s
  tcp-response content lua.hide-channel-binding if { res.len gt 0 }
`;

/**
 * The end of the frontend behind `socket`, and the start of its backend. The handshake stays in the buffer until the
 * server agrees to TLS. HAProxy connects although a rule is still waiting, because the SSLRequest is ready to be sent.
 */
export const startTlsRules = `  tcp-request content reject unless { req.ssl_hello_type 1 }
  default_backend primary

backend primary
  tcp-request inspect-delay 60s
  tcp-request content accept if { var(txn.tls) -m str begun }
  tcp-request content lua.request-tls unless { var(txn.tls) -m found }
  tcp-request content reject if WAIT_END
  tcp-response inspect-delay 60s
  tcp-response content reject unless { res.payload(0,1) -m str S }
  tcp-response content lua.begin-tls
`;

/** The Lua actions of these rules. They only see the first messages of a connection. */
export const postgresqlActions: string = String.raw`-- What has arrived, and isn't forwarded yet. HAProxy 2.5 renamed the function.
local function input(channel)
    return (channel.data or channel.dup)(channel)
end

core.register_action("decline-encryption", { "tcp-req" }, function(txn)
    txn.req:set(input(txn.req):sub(9))
    txn.res:send("N")
end)

-- The server refuses a handshake that arrives before it has agreed to TLS.
core.register_action("request-tls", { "tcp-req" }, function(txn)
    txn.req:send(string.pack(">I4I4", 8, 80877103))
    txn:set_var("txn.tls", "requested")
end)

core.register_action("begin-tls", { "tcp-res" }, function(txn)
    txn.res:set(input(txn.res):sub(2))
    txn.req:forward(#input(txn.req))
    txn:set_var("txn.tls", "begun")
end)

-- A client can't bind its login to the proxy's TLS session, and libpq gives up if it is offered that without TLS.
core.register_action("hide-channel-binding", { "tcp-res" }, function(txn)
    local data, at = input(txn.res), 1
    -- NegotiateProtocolVersion may come first.
    if data:sub(1, 1) == "v" then at = 2 + string.unpack(">I4", data, 2) end
    -- AuthenticationSASL
    if not data:match("^R....\0\0\0\10", at) then return end
    local after = at + 1 + string.unpack(">I4", data, at + 1)
    local mechanisms = data:sub(at + 9, after - 1):gsub("[^\0]+%-PLUS\0", "")
    txn.res:set(data:sub(1, at) .. string.pack(">I4I4", 8 + #mechanisms, 10) .. mechanisms .. data:sub(after))
end)

`;
