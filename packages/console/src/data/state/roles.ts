/** True if a role includes another. This only hides controls; the controller checks the permissions. */
export { hasRole as may } from '@shoal/common/scope';
