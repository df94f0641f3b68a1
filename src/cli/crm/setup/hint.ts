/** The pointer to `crm setup` that `crm cluster init` and `join` print. */
export const SETUP_HINT = "set up a virtual IP and a proxy with: crm setup load-balancer --vip ADDRESS --proxy haproxy";
