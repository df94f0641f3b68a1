import { testInvalidParameters } from "../../unit/resource-agents/invalid-parameters.js";

testInvalidParameters([
  {
    agent: "ping",
    params: { host_list: "-f lo" },
    rc: 6,
    reason: /parameter host_list '-f' is neither/,
    needs: "ping",
  },
  {
    agent: "ping",
    params: { host_list: "lo", attempts: "0" },
    rc: 6,
    reason: /parameter attempts must be at least/,
    needs: "ping",
  },
  { agent: "ping", params: { host_list: "lo", name: "a b" }, rc: 6, reason: /parameter name 'a b'/, needs: "ping" },
  { agent: "nginx", params: { conf: "/no/conf" }, rc: 5, reason: /parameter conf: .*\/no\/conf/, needs: "nginx" },
  { agent: "httpd", params: { conf: "/no/conf" }, rc: 5, reason: /parameter conf: .*\/no\/conf/, needs: "apache2" },
]);
