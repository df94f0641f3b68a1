/** The pointer to `crm setup` that `crm cluster init` and `join` print. */
export const SETUP_HINT =
  "run `crm setup load-balancer`, `crm setup address` or `crm setup service`; --help has examples";
