#pragma once

#include <string>
#include <string_view>

#include "protocols/memquorum/door.hpp"

namespace muster::memquorum {

/// Does for one call of gRPC what the listener does for a request of HTTP: who
/// asks, whether they may, limits, and the audit log. Used by one thread.
class grpc_guard {
public:
  /// `method` is static; `node` and `shared` outlive the guard.
  grpc_guard(api::node& node, const door& shared, std::string_view method,
             const common::permission& needs, std::string_view peer);
  grpc_guard(const grpc_guard&) = delete;
  grpc_guard& operator=(const grpc_guard&) = delete;

  /// `resource`: empty, unless the permission is for a user or a topic.
  result<void> admit(std::string_view authorization, std::string resource);
  /// By the accounts of now, for a stream.
  result<void> still_admits() const;
  void record(errc outcome) const;

  const std::string& address() const noexcept { return address_; }

private:
  common::authorizer authorizer() const;
  result<void> decide(const access::caller& who) const;

  api::node& node_;
  const door& shared_;
  std::string_view method_;
  common::permission needs_;
  std::string address_;
  std::string resource_;
  common::admitted who_;
};

} // namespace muster::memquorum
