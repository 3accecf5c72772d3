#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/frontend/jobs/job.hpp"
#include "protocols/outbound/message.hpp"

/// Delivers pending webhook calls while this node leads partition 0. Each is
/// delivered at least once, and each webhook gets one call at a time. A module
/// supplies its stored calls through a `webhook_outbox`.
namespace muster::frontend {

struct webhook_delivery {
  partition_id partition{0};
  std::uint64_t id = 0;
  /// Until the next attempt, if this one fails. None: it is the last.
  std::optional<std::uint64_t> retry_delay_ms = {};
};

struct webhook_call {
  std::uint64_t webhook = 0;
  /// Several, if one message combines them.
  std::vector<webhook_delivery> deliveries;
  std::uint64_t due_ms = 0;
  /// The webhook gets no other call for this long, to respect its rate limit.
  milliseconds spacing{0};
  /// These two are for the log, and name the webhook and the event.
  std::string name = {}, subject = {};
  /// It can be a secret, so messages have only its host.
  std::string url = {};
  /// Adds the headers and the body, right before the attempt.
  std::function<void(outbound::request&, std::uint64_t now_ms)> fill = {};
  /// For targets that report a failure with status 200. May be empty.
  std::function<result<void>(std::string_view body)> check_response = {};
};

struct webhook_outcome {
  result<void> sent;
  /// The target has asked to wait for this long.
  milliseconds retry_after{0};
  /// It has said that it will never accept the call.
  bool is_gone = false;
};

struct webhook_attempt {
  std::uint64_t delivery = 0;
  std::uint64_t again_at_ms = 0; ///< 0: there is no further attempt
  std::string failure = {};      ///< empty: it was delivered
};

/// Returns the delay after a failed attempt that followed `tries_before`
/// others, or nullopt if it was the last. It doubles up to one hour.
std::optional<std::uint64_t> retry_delay(std::uint32_t tries_max,
                                         std::uint64_t first_delay_ms,
                                         std::uint32_t tries_before);

/// Used on the dispatcher's thread.
class webhook_outbox {
public:
  virtual ~webhook_outbox() = default;

  /// Adds the next calls of all webhooks in their order, including one that is
  /// not due yet. It can add some and still fail.
  virtual boost::asio::awaitable<result<void>>
  read(api::node& node, std::vector<webhook_call>& to) = 0;
  virtual boost::asio::awaitable<result<void>>
  record(api::node& node, partition_id partition,
         std::span<const webhook_attempt> attempts) = 0;
  /// Called after each attempt, for an outbox that does not store failures.
  virtual void report(const webhook_call& /*call*/,
                      const webhook_outcome& /*outcome*/) {}
};

/// Where webhooks can be. Immutable; any thread.
class webhook_targets {
public:
  /// The arguments are the values of the settings `PREFIX.networks`, where
  /// empty means all but link-local ones, and `PREFIX.ca`.
  static result<std::shared_ptr<const webhook_targets>>
  read(const std::string& prefix, const std::string& networks,
       const std::string& ca_file);
  virtual ~webhook_targets() = default;

  /// Fails with `invalid_argument` if the URL can never be called. A host name
  /// is checked by its addresses at each call. `field` is for the message.
  virtual result<void> check(std::string_view field,
                             std::string_view url) const = 0;
  /// Makes one attempt. `call` must outlive it.
  virtual boost::asio::awaitable<webhook_outcome>
  send(const webhook_call& call, std::uint64_t now_ms,
       outbound::call_options how) const = 0;
};

struct dispatcher_spec {
  api::job_spec job;
  std::shared_ptr<webhook_outbox> outbox;
  std::shared_ptr<const webhook_targets> targets;
  /// A webhook gets no call for this long after a failed one.
  milliseconds pause_after_failure{0};
};

class webhook_dispatcher;

std::shared_ptr<webhook_dispatcher> start_dispatcher(job_context context,
                                                     dispatcher_spec spec);
/// Cancels the calls in flight. Call it before the pool stops. Any thread.
void stop_dispatcher(webhook_dispatcher& which);

} // namespace muster::frontend
