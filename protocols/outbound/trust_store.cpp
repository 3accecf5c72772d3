#include "protocols/outbound/trust_store.hpp"

#include <utility>

#include <boost/asio/ssl/context.hpp>

namespace muster::outbound {

namespace ssl = boost::asio::ssl;

namespace {

result<trust_store_ptr> verifying(std::shared_ptr<ssl::context> context) {
  if (SSL_CTX_set_min_proto_version(context->native_handle(), TLS1_2_VERSION)
      != 1)
    return fail(errc::internal, "OpenSSL does not support TLS 1.2");
  context->set_verify_mode(ssl::verify_peer);
  return std::make_shared<const trust_store>(std::move(context));
}

} // namespace

result<trust_store_ptr> trust_store::read(std::string_view setting,
                                          const std::string& file) {
  auto context = std::make_shared<ssl::context>(ssl::context::tls_client);
  boost::system::error_code wrong;
  if (file.empty())
    context->set_default_verify_paths(wrong);
  else
    context->load_verify_file(file, wrong);
  if (wrong)
    return fail(errc::failed_precondition,
                std::string(setting) + ": "
                    + (file.empty() ? "the system's certificates" : file)
                    + " cannot be read as PEM certificates");
  return verifying(std::move(context));
}

result<trust_store_ptr> trust_store::from_pem(std::string_view authorities,
                                              std::string_view certificate,
                                              std::string_view key) {
  using boost::asio::buffer;
  auto context = std::make_shared<ssl::context>(ssl::context::tls_client);
  boost::system::error_code wrong;
  if (authorities.empty())
    context->set_default_verify_paths(wrong);
  else
    context->add_certificate_authority(buffer(authorities), wrong);
  if (wrong)
    return fail(errc::failed_precondition, "the CA is not a PEM certificate");
  if (certificate.empty() && key.empty())
    return verifying(std::move(context));
  // OpenSSL would otherwise ask for a password on the terminal.
  context->set_password_callback([](auto, auto) { return std::string(); });
  context->use_certificate_chain(buffer(certificate), wrong);
  if (!wrong)
    context->use_private_key(buffer(key), ssl::context::pem, wrong);
  if (wrong || SSL_CTX_check_private_key(context->native_handle()) != 1)
    return fail(errc::failed_precondition,
                "the client certificate and key are not an unencrypted PEM "
                "pair");
  return verifying(std::move(context));
}

const result<trust_store_ptr>& trust_store::of_system() {
  static const auto store = read("the system's CAs", {});
  return store;
}

} // namespace muster::outbound
