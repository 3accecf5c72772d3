// An OpenID Connect provider on loopback: node provider.mjs CERTIFICATE KEY REDIRECT_URI
// It prints its issuer. Everybody may log in; boss is one of the admins. POST /rotate
// makes a new key of another kind, which signs from then on; the one before is still
// published.
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import Provider from 'oidc-provider';

const [certificate, key, redirectUri] = process.argv.slice(2);
const kinds = [
  ['ES256', 'ec', { namedCurve: 'P-256' }],
  ['RS256', 'rsa', { modulusLength: 2048 }],
  ['EdDSA', 'ed25519', {}],
];
const keys = [];
let made = 0;
let issuer, answer;

function rotate() {
  const [alg, kind, options] = kinds[made++ % kinds.length];
  const { privateKey } = generateKeyPairSync(kind, options);
  keys.unshift({ ...privateKey.export({ format: 'jwk' }), kid: `key-${made}`, use: 'sig', alg });
  answer = new Provider(issuer, {
    jwks: { keys: keys.slice(0, 2) },
    clients: [{
      client_id: 'muster',
      client_secret: 'known to two',
      redirect_uris: [redirectUri],
      id_token_signed_response_alg: alg,
    }],
    claims: { openid: ['sub', 'groups'] },
    conformIdTokenClaims: false,
    cookies: { keys: ['signs cookies'] },
    findAccount: (_, id) => ({
      accountId: id,
      claims: () => ({ sub: id, groups: id === 'boss' ? ['staff', 'admins'] : ['staff'] }),
    }),
  }).callback();
}

const server = createServer({ cert: readFileSync(certificate), key: readFileSync(key) },
  (request, response) => {
    // Every login needs these, so each one shows that the node follows redirects.
    if (['/.well-known/openid-configuration', '/jwks', '/token'].includes(request.url)) {
      const status = request.method === 'GET' ? 301 : 307;
      return response.writeHead(status, { Location: `${request.url}?moved` }).end();
    }
    if (request.url !== '/rotate') return answer(request, response);
    rotate();
    return response.end();
  });
server.listen(0, '127.0.0.1', () => {
  issuer = `https://127.0.0.1:${server.address().port}`;
  rotate();
  console.log(issuer);
});
