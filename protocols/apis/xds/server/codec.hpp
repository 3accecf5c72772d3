#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "protocols/apis/xds/mapping/registry_view.hpp"
#include "protocols/apis/xds/protocol/subscription.hpp"
#include "protocols/apis/xds/protocol/weak_pool.hpp"
#include "protocols/transport/grpc/call.hpp"

/// Parses xDS discovery requests and encodes their responses (protobuf).
namespace muster::xds {

/// `CDS` and so on, for logs, metrics and the status.
std::string_view short_name_of(resource_type type) noexcept;
std::string_view type_url_of(resource_type type) noexcept;
std::optional<resource_type> type_named(std::string_view type_url) noexcept;

/// Every state-of-the-world ACK repeats all names. This recognizes the bytes of
/// an earlier request's names, which is ten times cheaper than reading them.
struct encoded_names {
  std::size_t size = 0;
  std::size_t hash = 0;
};

/// The views refer to the parsed bytes.
struct discovery_request {
  request fields; ///< without its type
  std::string_view type_url;
  std::string_view node;
  encoded_names names_as_sent; ///< empty unless they are many, and in one piece
};
/// Sets `request::repeats_names` if the names are the `known` ones.
result<discovery_request> parse_request(stream_mode mode,
                                        std::string_view bytes,
                                        encoded_names known = {});

/// What a client says about itself in its first request.
struct client_info {
  std::string id, cluster, agent;
  /// Without the caller. The port is 0 unless the client has chosen one.
  client_scope scope;
  std::string authorization;
};
result<client_info> parse_node(std::string_view bytes);

/// Lets all streams of one event loop send equal responses from one buffer.
/// Owned by that loop and used on its thread.
class response_encoder {
public:
  explicit response_encoder(std::string server_id)
      : server_id_(std::move(server_id)) {}

  rpc::message encode(stream_mode mode, std::string_view type_url,
                      const response& response);

private:
  const std::string server_id_;
  weak_pool<std::string> bodies_;
};

} // namespace muster::xds
