/**
 * The name in every controller's certificate, which clients expect whatever address they use. The CA
 * identifies the cluster; an address (another network, a forwarded port, a new host name) would prove nothing
 * more.
 */
export const controllerServerName = 'controller.shoal';
