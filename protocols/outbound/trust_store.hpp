#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

namespace boost::asio::ssl {
class context;
} // namespace boost::asio::ssl

namespace muster::outbound {

/// The CAs that a server's certificate is verified against. Immutable and
/// shared; any thread.
class trust_store {
public:
  /// Reads a PEM file, or the system's CAs if `file` is empty. Fails with
  /// `failed_precondition` and a message that starts with `setting`.
  static result<std::shared_ptr<const trust_store>>
  read(std::string_view setting, const std::string& file);

  /// The same from PEM texts. With `certificate` and `key`, connections also
  /// present that client certificate.
  static result<std::shared_ptr<const trust_store>>
  from_pem(std::string_view authorities, std::string_view certificate,
           std::string_view key);

  /// The system's CAs. The first call reads them from disk, so make it at
  /// startup rather than on an I/O thread.
  static const result<std::shared_ptr<const trust_store>>& of_system();

  explicit trust_store(std::shared_ptr<boost::asio::ssl::context> with)
      : context_(std::move(with)) {}

  boost::asio::ssl::context& context() const noexcept { return *context_; }

private:
  std::shared_ptr<boost::asio::ssl::context> context_;
};
using trust_store_ptr = std::shared_ptr<const trust_store>;

} // namespace muster::outbound
