// ctrip-apollo behind the lines of an adapter (../../README.md).
const readline = require('readline');
const apollo = require('ctrip-apollo');

const [host, cachePath] = process.argv.slice(2);
const namespaces = {};
const say = message => console.log(JSON.stringify(message));

const OPS = {
  async start({app, namespaces: names}) {
    const cluster = apollo({host, cachePath, appId: app}).cluster();
    await Promise.all(names.map(name => {
      const tell = (key, content) => say({event: 'change', tag: `${name}:${key}`, content});
      namespaces[name] = cluster.namespace(name)
        .on('add', ({key, value}) => tell(key, value))
        .on('change', ({key, newValue}) => tell(key, newValue))
        .on('delete', ({key}) => tell(key, '<deleted>'));
      return namespaces[name].ready();
    }));
    return true;
  },
  values: ({namespace}) => namespaces[namespace].config(),
};

readline.createInterface({input: process.stdin}).on('line', async line => {
  const command = JSON.parse(line);
  try {
    say({id: command.id, value: await OPS[command.op](command)});
  } catch (problem) {
    say({id: command.id, error: String(problem)});
  }
}).on('close', () => process.exit(0));
