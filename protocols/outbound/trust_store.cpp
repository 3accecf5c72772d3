#include "protocols/outbound/trust_store.hpp"

#include <utility>

#include <boost/asio/ssl/context.hpp>

namespace muster::outbound {

namespace ssl = boost::asio::ssl;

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
  if (SSL_CTX_set_min_proto_version(context->native_handle(), TLS1_2_VERSION)
      != 1)
    return fail(errc::internal, "OpenSSL does not support TLS 1.2");
  context->set_verify_mode(ssl::verify_peer);
  return std::make_shared<const trust_store>(std::move(context));
}

const result<trust_store_ptr>& trust_store::of_system() {
  static const auto store = read("the system's CAs", {});
  return store;
}

} // namespace muster::outbound
