#include "actors/support/tls/pem.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <system_error>

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "actors/support/tls/key_store.hpp"

namespace muster::tls {

namespace {

/// Replaces OpenSSL's callback, which would prompt on the terminal.
int give_password(char* into, int size, int, void* password) {
  if (password == nullptr)
    return 0;
  const auto& text = *static_cast<const std::string*>(password);
  const auto length = std::min(text.size(), static_cast<std::size_t>(size));
  std::memcpy(into, text.data(), length);
  return static_cast<int>(length);
}

/// Returns OpenSSL's reason if it read the file and rejected the content.
/// Otherwise returns `unread`.
std::string why_not(const std::string& unread) {
  const auto last = ERR_peek_last_error();
  const auto* reason = ERR_reason_error_string(last);
  return ERR_GET_LIB(last) == ERR_LIB_SSL && reason != nullptr
                 && (ERR_GET_REASON(last) & ERR_RFLAG_COMMON) == 0
             ? std::string(" cannot be used: ") + reason
             : unread;
}

result<void> check_readable(std::string_view setting, const std::string& path) {
  if (path.empty())
    return wrong(setting, "is missing");
  std::ifstream in(path);
  if (in.peek() == std::ifstream::traits_type::eof())
    return wrong(setting,
                 path
                     + (in.is_open()
                            ? " is empty or not a file"
                            : " cannot be read: "
                                  + std::system_category().message(errno)));
  return {};
}

result<void> read_key(SSL_CTX* into, const pem_files& files,
                      const pem_names& names) {
  const auto read =
      SSL_CTX_use_PrivateKey_file(into, files.key.c_str(), SSL_FILETYPE_PEM);
  if (read == 1)
    return {};
  if (ERR_GET_LIB(ERR_peek_last_error()) == ERR_LIB_X509)
    return wrong(names.key, files.key + " does not match the certificate "
                                + files.certificate);
  return wrong(names.key,
               files.key
                   + why_not(files.password.empty()
                                 ? " is not an unencrypted PEM private key"
                                 : " is not a PEM private key, or the password "
                                   "is wrong"));
}

} // namespace

std::unexpected<error> wrong(std::string_view setting,
                             const std::string& subject) {
  ERR_clear_error();
  return fail(errc::failed_precondition, std::string(setting) + ": " + subject);
}

result<void> read_files(SSL_CTX* into, const pem_files& files,
                        const pem_names& names) {
  const bool is_store = files.may_be_store && is_binary(files.certificate);
  if (!files.ca.empty())
    MUSTER_TRY(check_readable(names.ca, files.ca));
  MUSTER_TRY(check_readable(names.certificate, files.certificate));
  if (!is_store)
    MUSTER_TRY(check_readable(names.key, files.key));
  if (!files.ca.empty()
      && SSL_CTX_load_verify_locations(into, files.ca.c_str(), nullptr) != 1)
    return wrong(names.ca, files.ca + " contains no PEM certificate");
  ERR_clear_error();
  if (is_store)
    return read_key_store(into, files.certificate, files.password, names);
  auto password = files.password;
  SSL_CTX_set_default_passwd_cb(into, give_password);
  SSL_CTX_set_default_passwd_cb_userdata(into, &password);
  auto done = [&]() -> result<void> {
    if (SSL_CTX_use_certificate_chain_file(into, files.certificate.c_str())
        != 1)
      return wrong(names.certificate,
                   files.certificate
                       + why_not(" is not a valid PEM certificate"));
    return read_key(into, files, names);
  }();
  SSL_CTX_set_default_passwd_cb_userdata(into, nullptr);
  return done;
}

} // namespace muster::tls
