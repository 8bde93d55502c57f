// Lets the nodes update the DNS of an Active Directory. The zone, the controllers and the account
// go into the settings, and the password or keytab among the keys of the cluster.

import { ask } from "./ask.js";
import { withLf } from "./diff.js";
import { test } from "./dns_check.js";
import { canonical, edited, placesOf, withNames } from "./dns_settings.js";
import { h } from "./dom.js";
import { review } from "./review.js";
import { readUpload, VERBATIM } from "./setup_parts.js";
import { ASKS, field, propose } from "./tell.js";
import { parse, set, valueAt } from "./yaml.js";

const TITLE = "Use Active Directory";

/**
 * Returns what the form begins with. The import from Windows puts the names of a domain below
 * `dhcp.`, and its DNS servers are usually the controllers.
 * @param {string} text the settings
 * @param {string} [zone]
 */
function known(text, zone) {
  const settings = parse(text).value;
  const { server, account = "" } = valueAt(settings, placesOf(text, zone)[0] ?? [""]) ?? {};
  const { "domain-name": domain, "domain-name-servers": resolvers } = settings.options ?? {};
  return [server ? zone : zone?.replace(/^dhcp\./, "") ?? domain, server ?? resolvers, account]
    .map((value) => [value].flat().filter((v) => typeof v === "string").join(", "));
}

/**
 * @param {Record<string, string>} values of the form; `old` is the zone that they replace
 * @param {object} [secret] none: the stored one stays
 */
async function change({ old, domain, servers, user }, secret) {
  const zone = canonical(domain);
  const [name, realm = zone] = user.split("\\").at(-1).split("@");
  const account = `${name}@${canonical(realm)}`;
  const list = servers.split(/[\s,]+/).filter(Boolean);
  const names = { zone, server: list.length > 1 ? list : list[0], account };
  /** @type {{keys: {name: string}[]}} */
  const { keys } = await ask("/v1/names/keys");
  if (!secret && !keys.some((key) => key.name === account)) {
    throw new Error(`give the password or a keytab of ${account}`);
  }
  const { live, source } = await edited((text) => {
    const places = placesOf(text, old);
    if (old && places.length === 0) {
      throw new Error(`the settings no longer have the zone ${old}`);
    }
    return !old ? withNames(text, names) : places.reduce((all, path) => Object
      .entries({ ...names, key: undefined })
      .reduce((t, [key, value]) => set(t, [...path, key], value), all), text);
  });
  const store = () => secret
    && ask("/v1/names/keys", { method: "POST", body: { account, ...secret } });
  if (source === live.source) {
    await store();
    test();
    return { told: secret ? `The secret of ${account} is stored.` : "Nothing is changed." };
  }
  await review(source, {
    title: TITLE, live, comment: `update ${zone} as ${account}`,
    forecast: undefined, done: undefined,
    show: (dialog) => propose({ ...dialog, async act(/** @type {object} */ values) {
      await store(); // only now, so that Cancel changes nothing
      return dialog.act(values);
    } }),
  });
  return ASKS;
}

/** @param {{zone: string, account: ?string}[]} zones */
export async function useDomain(zones) {
  const text = withLf((await ask("/v1/settings")).source);
  const inputs = [0, 1, 2].map(() =>
    h("input", { required: true, autocomplete: "off", ...VERBATIM }));
  const password = h("input", { type: "password", autocomplete: "new-password" });
  const keytab = h("input", { type: "file" });
  const first = (zones.find((z) => z.account) ?? zones[0])?.zone;
  /** @param {string} zone */
  const fill = (zone) => known(text, zone).forEach((value, i) => (inputs[i].value = value));
  const choice = h("select", { value: first, onchange: () => fill(choice.value) },
    zones.map((z) => h("option", {}, z.zone)));
  /** @type {(label: string, name: string, input: HTMLElement, hint: string) => HTMLElement} */
  const hinted = (label, name, input, hint) =>
    h("div", { class: "field" }, field(label, { name }, input), h("small", {}, hint));
  fill(first);
  propose({
    title: TITLE,
    says: ["The nodes write the names of clients into the DNS of your domain, with Kerberos."],
    fields: [zones.length > 1 && field("In place of the zone", { name: "old" }, choice),
      hinted("Domain", "domain", inputs[0], "Its DNS name, like corp.example."),
      hinted("Domain controllers", "servers", inputs[1], "Addresses with commas between them."),
      hinted("Account", "user", inputs[2], "An ordinary user whose password never expires."),
      field("Password", { name: "password" }, password),
      hinted("Or a keytab", "keytab", keytab, "Leave both empty to keep what is stored.")],
    verb: "Continue",
    async act(/** @type {Record<string, string>} */ values) {
      const [file] = keytab.files;
      if (file && password.value) {
        throw new Error("give either a password or a keytab");
      }
      return change({ old: first, ...values }, file
        ? { keytab: (await readUpload(file)).content }
        : password.value && { password: password.value });
    },
  });
}
