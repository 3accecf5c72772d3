// npm's consul against the port and with the management token that are its arguments.
const assert = require("node:assert/strict");
const { once } = require("node:events");
const Consul = require("consul");

const server = { host: "127.0.0.1", port: Number(process.argv[2]) };
const consul = new Consul({ ...server, defaults: { token: process.argv[3] } });

async function told(method, options, change, shows) {
  const watch = consul.watch({ method, options });
  await once(watch, "change");
  const seen = new Promise((resolve) => watch.on("change", (data) => shows(data) && resolve()));
  await change();
  await seen;
  watch.end();
}

async function keys() {
  const key = "js/a b";
  assert.equal(await consul.kv.get(key), undefined);
  assert.equal(await consul.kv.set({ key, value: "一", cas: 0 }), true);
  assert.ok(!(await consul.kv.set({ key, value: "x", cas: 0 })));
  await told(consul.kv.get, { key }, () => consul.kv.set(key, "二"), (it) => it.Value === "二");
  await consul.transaction.create([{ KV: { Verb: "set", Key: "js/t", Value: "eA==" } }]);
  assert.deepEqual(await consul.kv.keys("js/"), [key, "js/t"]);
  await consul.kv.del({ key: "js/", recurse: true });
  assert.equal(await consul.kv.get(key), undefined);
  await assert.rejects(new Consul(server).kv.set(key, "x"), { statusCode: 403 });
}

async function locks() {
  const session = async () => (await consul.session.create({ ttl: "600s", lockdelay: "0s" })).ID;
  const take = (acquire) => consul.kv.set({ key: "js/lock", value: "x", acquire }).then(Boolean);
  const [one, other] = [await session(), await session()];
  assert.deepEqual([await take(one), await take(other)], [true, false]);
  await consul.session.renew(one);
  await consul.session.destroy(one);
  assert.equal(await take(other), true);
}

async function services() {
  await consul.agent.service.register({ name: "js", port: 80, tags: ["a"], check: { ttl: "10m" } });
  await told(consul.health.service, { service: "js", passing: true },
    () => consul.agent.check.pass("service:js"), (found) => found.length === 1);
  assert.deepEqual((await consul.catalog.service.nodes("js"))[0].ServiceTags, ["a"]);
  await consul.agent.service.deregister("js");
  assert.equal((await consul.agent.service.list()).js, undefined);
}

process.exitCode = 1; // a promise that never settles must not pass
keys().then(locks).then(services).then(() => process.exit(0));
