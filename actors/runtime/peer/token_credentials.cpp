// The credentials of clusters that use join tokens instead of certificate
// files.
#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include <openssl/ssl.h>

#include "actors/core/cluster/node_role.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "actors/runtime/peer/tls_session.hpp"
#include "actors/support/tls/certificates.hpp"

namespace muster::runtime {

namespace {

/// Every member has the CA's key, so a short lifetime would protect nothing.
constexpr std::chrono::years authority_lifetime{50};
/// Allows for nodes whose clocks are behind.
constexpr std::chrono::days backdating{365};

struct token_keys {
  std::optional<tls::join_key> token;
  std::string authority;
};

void free_token_keys(void*, void* keys, CRYPTO_EX_DATA*, int, long, void*) {
  const std::unique_ptr<token_keys> owner{static_cast<token_keys*>(keys)};
}

/// The context owns the keys, because connections can outlive the credentials.
int token_keys_index() {
  static const int index =
      SSL_CTX_get_ex_new_index(0, nullptr, nullptr, nullptr, free_token_keys);
  return index;
}

bool attach_keys(SSL_CTX* context, token_keys keys) {
  auto* owned = std::make_unique<token_keys>(std::move(keys)).release();
  if (SSL_CTX_set_ex_data(context, token_keys_index(), owned) == 1)
    return true;
  free_token_keys(nullptr, owned, nullptr, 0, 0, nullptr);
  return false;
}

const token_keys& keys_of(const SSL* ssl) {
  return *static_cast<const token_keys*>(
      SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), token_keys_index()));
}

/// Returns the size, or 0 if there is no room, as OpenSSL's callbacks do.
unsigned copy_secret(const std::string& secret, std::span<unsigned char> into) {
  if (secret.size() > into.size())
    return 0;
  std::ranges::copy(secret, into.begin());
  return static_cast<unsigned>(secret.size());
}

unsigned offer_token(SSL* ssl, const char*, char* identity,
                     unsigned identity_max, unsigned char* secret,
                     unsigned secret_max) {
  const auto& token = keys_of(ssl).token;
  if (!token || token->identity.size() >= identity_max)
    return 0;
  *std::ranges::copy(token->identity, identity).out = '\0';
  tls_session::explain_failure(
      ssl, "it did not accept the join token. The token is wrong or has "
           "expired, or the cluster uses certificate files");
  return copy_secret(token->secret, {secret, secret_max});
}

unsigned look_up_token(SSL* ssl, const char* identity, unsigned char* secret,
                       unsigned secret_max) {
  const auto& keys = keys_of(ssl);
  const auto expected = tls::expected_join_secret(
      identity, keys.token, keys.authority, system_clock().wall());
  // Without a secret the handshake goes on, and fails for lack of a
  // certificate.
  tls_session::explain_failure(ssl, expected ? "its join token is wrong"
                                             : expected.error().message);
  return expected ? copy_secret(*expected, {secret, secret_max}) : 0;
}

result<void> certify_node(SSL_CTX* context, const std::string& authority,
                          const std::string& host) {
  const auto ca = tls::identity_from_pem(authority, authority);
  if (!ca)
    return fail(errc::data_loss,
                "the cluster's CA is damaged: " + ca.error().message);
  const auto until = tls::valid_until(*ca->certificate);
  MUSTER_TRY(until);
  const auto own =
      tls::issue({"Muster node", {host}, {cluster::node_role}},
                 {system_clock().wall() - backdating, *until}, &*ca);
  MUSTER_TRY(own);
  if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context),
                          ca->certificate.get())
          != 1
      || SSL_CTX_use_certificate(context, own->certificate.get()) != 1
      || SSL_CTX_use_PrivateKey(context, own->key.get()) != 1)
    return fail(errc::internal, "OpenSSL refused this node's certificate");
  return {};
}

std::unexpected<error> no_token_support() {
  return fail(
      errc::internal,
      "this OpenSSL build does not support TLS 1.3 with pre-shared keys");
}

} // namespace

result<std::string> create_cluster_authority() {
  const auto now = system_clock().wall();
  const auto ca = tls::make_authority(
      "Muster cluster CA", {now - backdating, now + authority_lifetime});
  MUSTER_TRY(ca);
  const auto certificate = tls::to_pem(*ca->certificate);
  const auto key = tls::to_pem(*ca->key);
  if (!certificate || !key)
    return std::unexpected(certificate ? key.error() : certificate.error());
  return *certificate + *key;
}

result<std::shared_ptr<tls_credentials>>
tls_credentials::from_authority(const std::string& authority,
                                const std::string& host,
                                const std::optional<tls::join_key>& token) {
  auto context = make_context();
  // OpenSSL requires this of a server that accepts both certificates and keys.
  const unsigned char session_context = 1;
  if (!context || !attach_keys(context.get(), {token, authority})
      || SSL_CTX_set_session_id_context(context.get(), &session_context, 1)
             != 1)
    return no_token_support();
  SSL_CTX_set_psk_server_callback(context.get(), look_up_token);
  if (!authority.empty())
    MUSTER_TRY(certify_node(context.get(), authority, host));
  return std::shared_ptr<tls_credentials>(
      new tls_credentials(std::move(context)));
}

result<std::shared_ptr<tls_credentials>>
tls_credentials::from_token(const tls::join_key& token) {
  // It trusts no CA, so a server that ignores the key fails verification.
  auto context = make_context();
  // OpenSSL uses keys from this callback only with SHA-256 cipher suites.
  if (!context || !attach_keys(context.get(), {token, {}})
      || SSL_CTX_set_ciphersuites(context.get(), "TLS_AES_128_GCM_SHA256") != 1)
    return no_token_support();
  SSL_CTX_set_psk_client_callback(context.get(), offer_token);
  return std::shared_ptr<tls_credentials>(
      new tls_credentials(std::move(context)));
}

} // namespace muster::runtime
