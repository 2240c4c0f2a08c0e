/** All local proxies listen on this port, each at its own address. A database's own port may be a load balancer's. */
export const proxyPort = 9893;

/** How long calls wait while a service's only instance restarts: the default of the load balancers. */
export const callHoldSeconds = 60;
