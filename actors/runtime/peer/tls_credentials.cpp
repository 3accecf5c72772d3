#include "actors/runtime/peer/tls_credentials.hpp"

#include <string_view>
#include <utility>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "actors/core/cluster/node_role.hpp"
#include "actors/support/tls/pem.hpp"

namespace muster::runtime {

namespace {

bool bears_role(const X509& certificate) {
  const std::string_view wanted = cluster::node_role;
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names{
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
          &certificate, NID_subject_alt_name, nullptr, nullptr)),
      GENERAL_NAMES_free};
  for (int i = 0; names && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const auto* each = sk_GENERAL_NAME_value(names.get(), i);
    if (each->type != GEN_URI)
      continue;
    const auto* uri = each->d.uniformResourceIdentifier;
    const std::string_view text{
        reinterpret_cast<const char*>(ASN1_STRING_get0_data(uri)),
        static_cast<std::size_t>(ASN1_STRING_length(uri))};
    if (text == wanted)
      return true;
  }
  return false;
}

/// Called for each certificate in the peer's chain, with the leaf (depth 0)
/// last.
int check_role(int fine, X509_STORE_CTX* chain) {
  if (fine != 1 || X509_STORE_CTX_get_error_depth(chain) != 0)
    return fine;
  const auto* own = X509_STORE_CTX_get_current_cert(chain);
  if (own != nullptr && bears_role(*own))
    return 1;
  X509_STORE_CTX_set_error(chain, X509_V_ERR_APPLICATION_VERIFICATION);
  return 0;
}

constexpr tls::pem_names names{"cluster.tls.ca", "cluster.tls.certificate",
                               "cluster.tls.key"};

std::unexpected<error> wrong_certificate(const std::string& what) {
  return tls::wrong(names.certificate, what);
}

/// Verifies our chain as a peer would when this node is the given side.
result<void> check_chain(SSL_CTX* with, const tls_files& files,
                         const char* side) {
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> chain{
      X509_STORE_CTX_new(), X509_STORE_CTX_free};
  STACK_OF(X509)* between = nullptr;
  SSL_CTX_get0_chain_certs(with, &between);
  if (!chain
      || X509_STORE_CTX_init(chain.get(), SSL_CTX_get_cert_store(with),
                             SSL_CTX_get0_certificate(with), between)
             != 1
      || X509_STORE_CTX_set_default(chain.get(), side) != 1)
    return wrong_certificate(files.certificate + " cannot be verified");
  X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(chain.get()),
                                   cluster::tls_security_level);
  if (X509_verify_cert(chain.get()) != 1)
    return wrong_certificate(
        files.certificate + " cannot be verified with the CA in " + files.ca
        + ": "
        + X509_verify_cert_error_string(X509_STORE_CTX_get_error(chain.get())));
  return {};
}

result<void> check_own(SSL_CTX* with, const tls_files& files,
                       const std::string& host) {
  for (const auto* side : {"ssl_server", "ssl_client"})
    MUSTER_TRY(check_chain(with, files, side));
  auto* own = SSL_CTX_get0_certificate(with);
  if (!bears_role(*own))
    return wrong_certificate(
        files.certificate + " is not a node certificate: the URI "
        + cluster::node_role + " is not among its subject alternative names");
  if (!host.empty() && X509_check_ip_asc(own, host.c_str(), 0) != 1
      && X509_check_host(own, host.c_str(), host.size(), 0, nullptr) != 1)
    return wrong_certificate(files.certificate + " is not valid for " + host
                             + ", this node's address in the member list");
  return {};
}

using ssl_ptr = std::unique_ptr<SSL, decltype(&SSL_free)>;

/// Advances one side's handshake. Returns false if it has failed.
bool goes_on(SSL* side) {
  ERR_clear_error();
  const auto done = SSL_do_handshake(side);
  const auto what = SSL_get_error(side, done);
  return done == 1 || what == SSL_ERROR_WANT_READ
         || what == SSL_ERROR_WANT_WRITE;
}

/// Runs a test handshake, to reject everything that a real connection would.
result<void> check_handshake(SSL_CTX* with, const tls_files& files,
                             const std::string& host) {
  const ssl_ptr one{SSL_new(with), SSL_free};
  const ssl_ptr other{SSL_new(with), SSL_free};
  BIO* near = nullptr;
  BIO* far = nullptr;
  if (!one || !other
      || (!host.empty() && SSL_set1_host(one.get(), host.c_str()) != 1)
      || BIO_new_bio_pair(&near, 0, &far, 0) != 1)
    return wrong_certificate(files.certificate
                             + " cannot be tested in a TLS handshake");
  SSL_set_bio(one.get(), near, near);
  SSL_set_bio(other.get(), far, far);
  SSL_set_connect_state(one.get());
  SSL_set_accept_state(other.get());
  while (SSL_is_init_finished(one.get()) == 0
         || SSL_is_init_finished(other.get()) == 0)
    for (auto* side : {one.get(), other.get()})
      if (!goes_on(side)) {
        const auto verified = SSL_get_verify_result(side);
        const auto* reason = ERR_reason_error_string(ERR_peek_error());
        return wrong_certificate(
            files.certificate + " failed a test handshake: "
            + (verified != X509_V_OK ? X509_verify_cert_error_string(verified)
               : reason != nullptr   ? reason
                                     : "the handshake did not complete"));
      }
  return {};
}

} // namespace

tls_credentials::tls_credentials(context_ptr context)
    : context_(std::move(context)) {}

std::shared_ptr<const tls_credentials> tls_credentials::for_any_host() const {
  std::shared_ptr<tls_credentials> out(new tls_credentials(context()));
  out->verifies_host_ = false;
  return out;
}

tls_credentials::context_ptr tls_credentials::make_context() {
  context_ptr made{SSL_CTX_new(TLS_method()), SSL_CTX_free};
  if (!made || SSL_CTX_set_min_proto_version(made.get(), TLS1_3_VERSION) != 1
      || SSL_CTX_set_num_tickets(made.get(), 0) != 1)
    return nullptr;
  SSL_CTX_set_security_level(made.get(), cluster::tls_security_level);
  // Every connection must authenticate again.
  SSL_CTX_set_session_cache_mode(made.get(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_verify(made.get(),
                     SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                     check_role);
  return made;
}

result<std::shared_ptr<tls_credentials>>
tls_credentials::load(const tls_files& files, const std::string& host) {
  auto context = make_context();
  if (!context)
    return fail(errc::internal, "this OpenSSL build does not support TLS 1.3");
  MUSTER_TRY(tls::read_files(
      context.get(), {files.ca, files.certificate, files.key, {}}, names));
  MUSTER_TRY(check_own(context.get(), files, host));
  MUSTER_TRY(check_handshake(context.get(), files, host));
  return std::shared_ptr<tls_credentials>(
      new tls_credentials(std::move(context)));
}

} // namespace muster::runtime
