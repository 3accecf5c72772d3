#pragma once

#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "protocols/apis/xds/protocol/stream_state.hpp"
#include "protocols/apis/xds/server/hub.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

namespace muster::common {
class json_out;
} // namespace muster::common

namespace muster::xds {

/// An xDS client's scope. `only` is the stream's resource type; none for ADS.
client_scope scope_of(const client_info& client, const stream_settings& with,
                      stream_mode mode, std::optional<resource_type> only);

/// Serves one xDS client by connecting its admitted gRPC stream with a
/// `stream_state`. The stream owns it, and it runs on the connection's event
/// loop.
class session final : public rpc::stream_events,
                      public std::enable_shared_from_this<session> {
public:
  /// The call's decoded request is a `client_info`. `only` is the type of a
  /// service that is not the aggregated one.
  session(std::shared_ptr<pipeline::grpc_call> call, stream_mode mode,
          std::optional<resource_type> only);
  session(const session&) = delete;
  session& operator=(const session&) = delete;
  ~session() override;

  void on_message(std::string_view message) override;
  bool on_half_close() override;
  void on_end() override;

  /// Sends what is due, or ends the stream.
  void run(steady_time now);

  const client_info& client() const { return call_->decoded<client_info>(); }
  /// Whether the newest reply for any type was a NACK.
  bool is_rejecting() const;
  void write_status(common::json_out& to) const;

  bool is_woken = false; ///< belongs to the event loop

private:
  result<void> handle(std::string_view message);
  result<void> respond_to_other_type(const discovery_request& from);
  void report_nack(resource_type type, reply_kind kind) const;
  result<void> check(steady_time now);
  bool should_move(steady_time now) const;
  void follow_snapshot();
  bool flush();
  void close(error status);

  const std::shared_ptr<pipeline::grpc_call> call_;
  hub& hub_; ///< kept alive by the call
  event_loop& loop_;
  const stream_mode mode_;
  const std::optional<resource_type> only_;
  const steady_time opened_at_;
  const wall_time opened_wall_;
  bool is_closed_ = false;

  scope_ptr scope_;
  std::uint64_t shown_serial_ = 0; ///< of the snapshot that `state_` has
  stream_state state_;
  encoded_names endpoint_names_;  ///< those that `state_` has for EDS
  std::string service_entry_url_; ///< as the client spells it
  /// The types without resources for which the client has had a response.
  std::set<std::string, std::less<>> other_types_;
  /// What the transport had no room for. Nothing more is computed meanwhile.
  std::list<rpc::message> unsent_;
};

} // namespace muster::xds
