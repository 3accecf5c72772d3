#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "protocols/frontend/pipeline/chain.hpp"

namespace muster::pipeline {

/// Checks the caller of an open stream or a held request again, because a token
/// can expire and a role can change meanwhile.
///
/// The transport creates it and stops it when the request ends. Handlers may
/// share it and keep it longer. Used by the connection's thread only.
class access_monitor : public std::enable_shared_from_this<access_monitor> {
public:
  using requirement = std::function<result<void>(const access::caller&)>;

  /// `request` and what `by` refers to must live until `stop`.
  access_monitor(chain by, const request_view& request, common::admitted caller,
                 milliseconds interval);
  access_monitor(const access_monitor&) = delete;
  access_monitor& operator=(const access_monitor&) = delete;
  ~access_monitor();

  /// For the transport: calls `end` once if a periodic check denies the caller.
  void start(std::function<void(const denial&)> end);
  void stop();

  /// Adds the product's check of resources that only the handler knows. It runs
  /// before the row's check whenever the caller has changed, also to nobody.
  /// An empty function removes it.
  void require(requirement more) { requirement_ = std::move(more); }
  /// Calls `poll` at every interval, for a product with tokens of its own. An
  /// empty function removes it.
  void on_interval(std::function<void()> poll);

  /// Checks now; cheap while nothing has changed. Call it between reading data
  /// and sending it, since the data may be newer than a revocation.
  const std::optional<denial>& check();
  /// The result of the last check. A denial is final.
  const std::optional<denial>& denied() const noexcept { return denied_; }
  /// The caller as last allowed.
  const access::caller& caller() const noexcept { return allowed_; }

private:
  struct timer;
  void schedule();
  void tick();

  const chain chain_;
  const request_view* request_; ///< null once stopped
  const common::admitted who_;
  const milliseconds interval_;
  access::caller allowed_;
  std::optional<denial> denied_;
  requirement requirement_;
  std::function<void()> poll_;
  std::function<void(const denial&)> end_;
  std::unique_ptr<timer> timer_; ///< null while nothing has to be checked
};

} // namespace muster::pipeline
