#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "protocols/grpc/server.hpp"
#include "protocols/memquorum/door.hpp"

/// The four services of proto/doors/memquorum.proto.
namespace muster::memquorum {

inline constexpr std::string_view grpc_package = "com.github.sydowma.memquorum";

struct grpc_row {
  std::string_view service;
  std::string_view method;
  common::permission needs;
  /// Null: it is the one stream.
  boost::asio::awaitable<void> (*call)(api::node&, const door&, const grpc_row&,
                                       rpc::unary_call&) = nullptr;
};

std::span<const grpc_row> grpc_rows();

/// `node` outlives the table's server.
void add_grpc_methods(rpc::method_table& methods, api::node& node,
                      const std::shared_ptr<const door>& shared);

} // namespace muster::memquorum
