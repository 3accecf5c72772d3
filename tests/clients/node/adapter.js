// Adapter of the npm package nacos: executes the commands of ../README.md.
'use strict';

const readline = require('readline');
const { setTimeout: sleep } = require('timers/promises');
// NacosConfigClient wraps this one and shares it between all processes of the
// machine through TCP port 7777; a test must not meet other programs there.
const { DataClient, NacosNamingClient } = require('nacos');
const urllib = require('urllib');

const [server, workdir] = process.argv.slice(2);
const logger = Object.assign(Object.create(console), {
  log() {}, info() {}, debug() {}, warn: console.error,
});
const REFUSED_MS = 3000;
const RESPONSE_MS = 30000;
const accounts = new Map();
const configs = new Map();
const namings = new Map();

function say(message) {
  process.stdout.write(JSON.stringify(message) + '\n');
}

// The SDK repeats what was refused until the time of the call is over, 40 s for a poll, and
// as fast as it can: that would be a test of load.
const slowHttp = {
  async request(url, options) {
    const answer = await urllib.request(url, {
      ...options, timeout: Math.max(options.timeout || 0, RESPONSE_MS),
    });
    if ([403, 503].includes(answer.status)) await sleep(REFUSED_MS);
    return answer;
  },
};

function config({ client }, account = accounts.get(client)) {
  if (!configs.has(client)) {
    const made = new DataClient({
      serverAddr: server, namespace: 'public', cacheDir: `${workdir}/${client}/cache`,
      ...account && { ...account, httpclient: slowHttp, requestTimeout: REFUSED_MS },
    });
    if (process.env.MUSTER_TEST_NO_SNAPSHOTS) made.snapshot.get = async () => null;
    made.on('error', error => console.error(error));
    configs.set(client, made);
  }
  return configs.get(client);
}

async function makeNaming(client) {
  const { serverAddr, ...account } = accounts.get(client) || { serverAddr: server };
  const made = new NacosNamingClient({
    logger, serverList: serverAddr, namespace: 'public', ...account,
  });
  made.on('error', error => console.error(error));
  await made.ready();
  return made;
}

function naming({ client }) {
  if (!namings.has(client)) namings.set(client, makeNaming(client));
  return namings.get(client);
}

function toSdk({ ip, port, weight, healthy, enabled, ephemeral, cluster, metadata }) {
  return { ip, port, weight, healthy, enabled, ephemeral, clusterName: cluster, metadata };
}

function fromSdk(hosts) {
  return hosts.map(h => ({
    ip: h.ip, port: h.port, weight: h.weight, healthy: h.healthy, enabled: h.enabled,
    ephemeral: h.ephemeral, cluster: h.clusterName, metadata: h.metadata,
  }));
}

const operations = {
  async account({ client, server: serverAddr, namespace, username, password }) {
    accounts.set(client, { serverAddr, username, password, namespace: namespace || 'public' });
    return true;
  },
  publish: c => config(c).publishSingle(c.dataId, c.group, c.content),
  get: c => config(c).getConfig(c.dataId, c.group),
  remove: c => config(c).remove(c.dataId, c.group),
  async listen(c) {
    // A key that is added while a poll is held waits for the end of that poll
    // (30 s), so every listener has a client of its own.
    const own = config({ client: `${c.client}-${c.tag}` }, accounts.get(c.client));
    own.subscribe({ dataId: c.dataId, group: c.group },
      content => say({ event: 'config', tag: c.tag, content }));
    return true;
  },
  async register(c) {
    await (await naming(c)).registerInstance(c.service, toSdk(c.instance), c.group);
    return true;
  },
  // There is no update: an instance registered again has the new values.
  update: c => operations.register(c),
  async deregister(c) {
    await (await naming(c)).deregisterInstance(c.service, toSdk(c.instance), c.group);
    return true;
  },
  async list(c) {
    const client = await naming(c);
    const hosts = c.healthy === null
      ? await client.getAllInstances(c.service, c.group, 'DEFAULT', false)
      : await client.selectInstances(c.service, c.group, 'DEFAULT', c.healthy, false);
    return fromSdk(hosts);
  },
  async subscribe(c) {
    (await naming(c)).subscribe({ serviceName: c.service, groupName: c.group },
      hosts => say({ event: 'service', tag: c.tag, instances: fromSdk(hosts) }));
    return true;
  },
};

async function answer(line) {
  const command = JSON.parse(line);
  try {
    say({ id: command.id, value: await operations[command.op](command) });
  } catch (error) {
    console.error(error);
    say({ id: command.id, error: `${error.name}: ${error.message}` });
  }
}

readline.createInterface({ input: process.stdin })
  .on('line', answer)
  .on('close', () => process.exit(0));
