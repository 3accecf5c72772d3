#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "actors/api/node.hpp"
#include "actors/core/audit/ports.hpp"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "protocols/apis/nacos/codec/request_rules.hpp"
#include "protocols/apis/nacos/grpc/fuzzy_limits.hpp"
#include "protocols/apis/nacos/grpc/payload.hpp"
#include "protocols/apis/nacos/grpc/registry.hpp"

namespace muster::nacos::remote {

/// The first message of a client's stream; not in the table of messages.
inline constexpr std::string_view connection_setup = "ConnectionSetupRequest";

/// What all streams of a server share; outlives them.
struct stream_parts {
  api::node& node;
  registry& clients;
  fuzzy_limits& limits;
  const request_rules rules;
  const common::authorizer auth;
  const std::shared_ptr<common::traffic_control> traffic; ///< null: no limits
  /// Null: nothing is recorded.
  const std::shared_ptr<audit::recorder> audit;
  const std::shared_ptr<frontend::watch_group> lock_watches;
};

/// The product's side of a client's stream: the set-up makes it a registered
/// client, answers of pushes go to its actor, everything else is ignored.
class bi_stream final : public rpc::stream_events {
public:
  bi_stream(const stream_parts& parts, std::shared_ptr<rpc::stream> stream)
    : parts_(parts), stream_(std::move(stream)) {
    // nop
  }

  void on_message(std::string_view message) override;
  void on_unread_input() override;
  void on_end() override;

private:
  void set_up(const envelope& wire);
  bool take_place(const api::client_info& who);
  void answered(const envelope& wire);
  void drop_client();

  const stream_parts& parts_;
  std::shared_ptr<rpc::stream> stream_;
  std::shared_ptr<client> client_;
  std::optional<common::traffic_control::place> place_; ///< the client's
};

} // namespace muster::nacos::remote
