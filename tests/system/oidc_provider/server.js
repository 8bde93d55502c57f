// A provider for the tests. Its folder has the clients, a certificate, and the present people.
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import Provider from "oidc-provider";

const read = (name) => readFileSync(`${import.meta.dirname}/${name}`, "utf8");
const { address, clients } = JSON.parse(read("settings.json"));

const provider = new Provider(`https://${address}`, {
  clients,
  claims: { profile: ["preferred_username"], groups: ["groups"] },
  findAccount(_, name) {
    const groups = JSON.parse(read("people.json"))[name];
    const claims = () => ({ sub: name, preferred_username: name, groups });
    return groups && { accountId: name, claims };
  },
});

createServer({ cert: read("tls.pem"), key: read("tls.key") }, provider.callback())
  .listen(443, address);
