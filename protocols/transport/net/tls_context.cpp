#include "protocols/transport/net/tls_context.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include <openssl/err.h>
#include <openssl/ssl.h>

namespace muster::net {

namespace {

using tls::wrong;

constexpr std::string_view protocols = "\x02h2\x08http/1.1";

/// Selects the server's first ALPN protocol that the client supports. If there
/// is none, the handshake continues without ALPN.
int choose_protocol(SSL*, const unsigned char** out, unsigned char* size,
                    const unsigned char* theirs, unsigned theirs_size, void*) {
  unsigned char* found = nullptr;
  const auto how = SSL_select_next_proto(
      &found, size, reinterpret_cast<const unsigned char*>(protocols.data()),
      static_cast<unsigned>(protocols.size()), theirs, theirs_size);
  *out = found;
  return how == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK
                                       : SSL_TLSEXT_ERR_NOACK;
}

std::vector<std::string> words_of(const std::string& list) {
  std::vector<std::string> out;
  for (std::size_t from = 0; from < list.size();) {
    const auto to = std::min(list.find_first_of(",:; \t", from), list.size());
    if (to > from)
      out.push_back(list.substr(from, to - from));
    from = to + 1;
  }
  return out;
}

result<void> set_versions(SSL_CTX* of, const tls_settings& wanted) {
  static constexpr std::array<std::pair<std::string_view, int>, 2> known{
      {{"TLSv1.2", TLS1_2_VERSION}, {"TLSv1.3", TLS1_3_VERSION}}};
  int lowest = TLS1_3_VERSION;
  int highest = TLS1_2_VERSION;
  for (const auto& word : words_of(wanted.versions)) {
    const auto found = std::ranges::find(
        known, word, &std::pair<std::string_view, int>::first);
    if (found == known.end())
      return wrong(wanted.names.versions,
                   word + " is not supported; use TLSv1.2 or TLSv1.3");
    lowest = std::min(lowest, found->second);
    highest = std::max(highest, found->second);
  }
  if (highest < lowest)
    std::swap(lowest, highest); // an empty list allows both
  if (SSL_CTX_set_min_proto_version(of, lowest) != 1
      || SSL_CTX_set_max_proto_version(of, highest) != 1)
    return wrong(wanted.names.versions,
                 "OpenSSL does not support these protocol versions");
  return {};
}

/// TLS 1.3 ciphers have their own names and a separate list in OpenSSL.
bool is_of_tls13(std::string_view name) {
  return name.starts_with("TLS_") && name.find("_WITH_") == name.npos;
}

result<void> set_ciphers(SSL_CTX* of, const tls_settings& wanted) {
  std::string older;
  std::string newer;
  for (auto word : words_of(wanted.ciphers)) {
    const bool is_new = is_of_tls13(word);
    if (const std::string_view own = OPENSSL_cipher_name(word.c_str());
        !is_new && own != "(NONE)")
      word = own;
    const bool known = is_new ? SSL_CTX_set_ciphersuites(of, word.c_str()) == 1
                              : SSL_CTX_set_cipher_list(of, word.c_str()) == 1
                                    || word.find_first_of("!-+@") == 0;
    if (!known)
      return wrong(wanted.names.ciphers, "unknown cipher " + word);
    auto& list = is_new ? newer : older;
    list += (list.empty() ? "" : ":") + word;
  }
  if ((!newer.empty() && SSL_CTX_set_ciphersuites(of, newer.c_str()) != 1)
      || (!older.empty() && SSL_CTX_set_cipher_list(of, older.c_str()) != 1))
    return wrong(wanted.names.ciphers, "the list selects no usable cipher");
  ERR_clear_error();
  return {};
}

result<void> set_clients(SSL_CTX* of, const tls_settings& wanted) {
  if (wanted.clients == client_certificates::unasked)
    return {};
  if (wanted.files.ca.empty())
    return wrong(wanted.names.ca, "is required to verify client certificates");
  const bool must = wanted.clients == client_certificates::required;
  SSL_CTX_set_verify(
      of, SSL_VERIFY_PEER | (must ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0),
      nullptr);
  SSL_CTX_set_client_CA_list(of,
                             SSL_load_client_CA_file(wanted.files.ca.c_str()));
  return {};
}

void set_habits(SSL_CTX* of) {
  SSL_CTX_set_options(of, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION
                              | SSL_OP_IGNORE_UNEXPECTED_EOF
                              | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_mode(of, SSL_MODE_ENABLE_PARTIAL_WRITE
                           | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER
                           | SSL_MODE_RELEASE_BUFFERS);
  // Read a record's header and payload with one system call.
  SSL_CTX_set_read_ahead(of, 1);
  static constexpr std::string_view sessions = "muster";
  SSL_CTX_set_session_id_context(
      of, reinterpret_cast<const unsigned char*>(sessions.data()),
      static_cast<unsigned>(sessions.size()));
  SSL_CTX_set_alpn_select_cb(of, choose_protocol, nullptr);
}

} // namespace

result<std::shared_ptr<tls_context>>
tls_context::load(const tls_settings& settings) {
  context_ptr made{SSL_CTX_new(TLS_server_method()), SSL_CTX_free};
  if (!made)
    return fail(errc::internal, "cannot create an OpenSSL TLS context");
  for (auto* step : {set_versions, set_ciphers, set_clients})
    MUSTER_TRY(step(made.get(), settings));
  MUSTER_TRY(tls::read_files(made.get(), settings.files, settings.names));
  set_habits(made.get());
  ERR_clear_error();
  return std::shared_ptr<tls_context>(new tls_context(std::move(made)));
}

} // namespace muster::net
