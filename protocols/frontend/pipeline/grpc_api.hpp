#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/core/audit/ports.hpp"
#include "actors/support/trace/span.hpp"
#include "muster/audit.pb.h"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/auth/basic_credentials.hpp"
#include "protocols/frontend/pipeline/access_monitor.hpp"
#include "protocols/frontend/pipeline/chain.hpp"
#include "protocols/transport/grpc/server.hpp"

/// gRPC method tables, and the access checks (`chain`) around their handlers.
namespace muster::pipeline {

class grpc_call;
class served_api;

/// A request that is parsed before admission, because it names the resource.
struct decoded_request {
  std::shared_ptr<void> message;
  std::string resource; ///< empty: the permission is for no resource
  /// Counts as the metadata `authorization` if that has no credentials.
  std::string authorization = {};
  /// The key within the resource, for the audit log. It points into `message`.
  std::string_view key = {};
};

/// Returns the serialized response. `from` has the bytes and the metadata.
using unary_method = boost::asio::awaitable<result<std::string>> (*)(
    grpc_call& call, const rpc::unary_call& from);
/// Returns the product's side of an admitted stream.
using stream_method = std::shared_ptr<rpc::stream_events> (*)(
    const std::shared_ptr<grpc_call>& call);

/// One row of a product's gRPC table. It has `unary` or `stream`.
struct grpc_method {
  std::string_view service;
  std::string_view name;
  common::permission needs;
  unary_method unary = nullptr;
  stream_method stream = nullptr;
  /// May be null. A stream that has one is admitted at its first message, which
  /// the product then receives as usual.
  result<decoded_request> (*decode)(std::string_view bytes) = nullptr;
  /// For the audit log, if the call is a change.
  pb::AuditRecord::Operation changes = pb::AuditRecord::UPDATE;
  /// A stream counts toward the connection limit of its address, too.
  bool counts_as_connection = false;
};

/// One product's gRPC API. The views refer to static data.
struct grpc_api {
  std::string_view product;
  /// Empty if the names of the services include it.
  std::string_view package;
  std::span<const grpc_method> methods;
  std::shared_ptr<const common::product_dependencies> parts = {};
  /// The handlers write their own audit records, so only denials by the chain
  /// are recorded here.
  bool audits_itself = false;
  /// Audit records name a method by its path instead of its name.
  bool audits_paths = false;
  /// `authorization` may also be `Basic`, for clients that cannot renew a
  /// token.
  bool accepts_passwords = false;

  /// `/package.Service/Method`
  std::string path_of(const grpc_method& method) const;
};

/// What the gRPC APIs of a node share.
struct grpc_dependencies {
  api::node& node; ///< outlives the server
  common::authorizer auth;
  std::shared_ptr<common::traffic_control> traffic; ///< null: no limits
  std::shared_ptr<audit::recorder> audit;           ///< null: no audit log
  std::shared_ptr<common::metrics_registry> metrics;
};

/// The method table of a gRPC server, with the chain around every handler.
rpc::method_table serve_grpc(std::span<const grpc_api> apis,
                             const grpc_dependencies& with);

/// A base of `grpc_call`, so that the address exists before the view of it.
struct grpc_peer {
  const std::string peer_ip;
};

/// One unary call or stream: its admission, span, audit record and metrics.
/// Created by `serve_grpc`; a stream's handler may share it. Used by the
/// connection's thread, or by the one that runs the unary handler.
class grpc_call final : private grpc_peer, private request_view {
public:
  grpc_call(std::shared_ptr<served_api> api, const grpc_method& method,
            std::string_view peer, std::string_view authorization,
            std::string_view traceparent);
  ~grpc_call() override;

  api::node& node() const noexcept;
  const std::shared_ptr<const common::product_dependencies>&
  parts() const noexcept;
  template <class Dependencies>
  const Dependencies& dependencies() const noexcept {
    return static_cast<const Dependencies&>(*parts());
  }
  /// Has the trace, and the deadline of a unary call.
  const api::request_meta& meta() const noexcept { return meta_; }
  const access::caller& caller() const noexcept { return who_.caller; }
  /// For a product that authenticates its callers itself, so that the audit log
  /// names them.
  void identify(access::principal_ptr who) { who_.caller.who = std::move(who); }
  std::string_view client_ip() const noexcept { return grpc_peer::peer_ip; }
  /// What the method's `decode` returned.
  template <class Message>
  Message& decoded() const noexcept {
    return *static_cast<Message*>(decoded_.message.get());
  }

  /// These four are for streams.
  const std::shared_ptr<rpc::stream>& stream() const noexcept {
    return stream_;
  }
  const std::shared_ptr<access_monitor>& monitor() const noexcept {
    return monitor_;
  }
  /// `access_monitor::check`, as a gRPC status.
  result<void> check_access();
  /// Ends the stream and records `status` as its outcome.
  void close(error status);

  /// As `request_access::is_checked`.
  bool is_checked = false;
  /// For the audit log, if a response with status OK reports a failure.
  errc reported = errc::ok;

private:
  friend class served_api;

  common::shown_credentials credentials() const override;
  std::vector<std::string> resources() const override;
  void read_credentials(std::string_view authorization);
  /// If the verdict has `needs_log_in`, `log_in` gives the final one.
  result<verdict> begin_admission(std::string_view first_message);
  boost::asio::awaitable<verdict> log_in() const;
  result<void> admit(verdict found);
  result<void> admit_stream(verdict found);
  void finish(errc code);
  void write_audit_record(errc code) const;
  void end_span(errc code);

  const std::shared_ptr<served_api> api_;
  const grpc_method& method_;
  std::string token_;
  common::basic_credentials login_;
  const std::chrono::steady_clock::time_point began_;
  api::request_meta meta_;
  trace::span span_;
  decoded_request decoded_;
  common::admitted who_;
  bool is_admitted_ = false;
  bool is_finished_ = false;
  std::shared_ptr<rpc::stream> stream_;
  std::shared_ptr<access_monitor> monitor_;
  std::optional<common::traffic_control::place> place_;
};

} // namespace muster::pipeline
