/**
 * The address that rehearsals come from. It is a loopback address, so no other host can use it, and load balancers
 * pass it on as the client. Requests from it count neither as traffic nor against the license.
 */
export const rehearsalAddress: string = '127.83.72.1';
