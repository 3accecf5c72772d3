#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/support/external/remote_system.hpp"

/// The key services that modules add to a server.
namespace muster::sealing {

/// Wraps and unwraps data keys of 32 bytes with named keys that it holds.
///
/// Several threads call it at once. A call may block, but needs a timeout of a
/// few seconds, and must return soon after `stop` is requested. Clients see its
/// error messages, so they must contain no secret. `key_name` has 1 to 128
/// letters, digits, `-`, `_` and `.`, and does not start with a dot.
class key_service {
public:
  static constexpr std::size_t wrapped_bytes_max = 2'048;

  virtual ~key_service() = default;

  /// Returns an authenticated ciphertext, which is longer than the data key.
  /// `invalid_argument` means that there is no such key. Any other error is an
  /// outage.
  virtual result<std::string> wrap(std::string_view key_name,
                                   std::string_view data_key,
                                   const std::stop_token& stop) = 0;
  /// Must fail unless this key has wrapped exactly these bytes.
  virtual result<std::string> unwrap(std::string_view key_name,
                                     std::string_view wrapped,
                                     const std::stop_token& stop) = 0;
};

/// The prefix keeps a module's keys apart from those of all built-in services.
inline bool is_module_key(std::string_view key_id) {
  return key_id.starts_with("module:");
}

/// Calls the service that a key ID, `module:MODULE:KEY`, names. It checks what
/// the service returns, and reports failures to the node's status. Copies share
/// the services. After the last `add`, any thread may use it.
class key_services {
public:
  /// `title` names the service in the status.
  void add(std::string module_name, std::shared_ptr<key_service> service,
           std::string title);
  bool empty() const { return by_module_.empty(); }

  /// Fails with `invalid_argument` if the ID is malformed or its service is
  /// missing. So do `wrap` and `unwrap`.
  result<void> check(std::string_view key_id) const;

  /// Blocks. Fails with `invalid_argument` if the service has no such key, and
  /// with `unavailable` for its other failures.
  result<std::string> wrap(std::string_view key_id, std::string_view data_key,
                           const std::stop_token& stop) const;
  /// Blocks. Every failure of the service becomes `unavailable`.
  result<std::string> unwrap(std::string_view key_id, std::string_view wrapped,
                             const std::stop_token& stop) const;

  /// Ends the warnings of all services.
  void forget_failures() const;

private:
  struct entry {
    std::shared_ptr<key_service> service;
    external::remote_system status;
  };

  std::map<std::string, entry, std::less<>> by_module_;
};

} // namespace muster::sealing
