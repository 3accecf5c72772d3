#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "tools/client/transfer.hpp"

namespace muster::sdk {

/// By name. A config that has not been read has no entry.
using config_set = std::map<std::string, std::optional<config>>;

/// Fetches and watches configs for the C++ SDK through one server API: Nacos or
/// Conflux (the config release API). The client owns it. Calls block, throw
/// `error`, and may be made from several threads.
class source {
public:
  struct watcher {
    /// Fetches these configs again.
    std::function<void(const std::vector<std::string>&)> update;
    std::function<config_set()> current;
  };

  /// `chosen` must outlive it.
  source(const options& chosen, std::stop_token stop)
      : chosen_(chosen), stop_(std::move(stop)) {}
  source(const source&) = delete;
  source& operator=(const source&) = delete;
  virtual ~source() = default;

  /// With `may_be_stale`, a node that has lost its cluster may respond.
  virtual std::optional<config> fetch(const std::string& endpoint,
                                      const std::string& name,
                                      bool may_be_stale) = 0;
  /// Reports changes until the watch ends, which it does from time to time.
  virtual void watch(const std::string& endpoint, const watcher& to) = 0;

protected:
  /// Returns once the status is known. Logs in again if the token has expired.
  std::unique_ptr<transfer> send(const std::string& endpoint,
                                 const request& request);
  /// Throws for a response that is not a success.
  [[noreturn]] static void reject(transfer& response);
  /// Returns a string in a JSON object, or "".
  static std::string field_of(const std::string& json, const char* name);
  virtual std::string log_in(const std::string& endpoint) const = 0;

  const options& chosen_;
  const std::stop_token stop_;

private:
  std::string token(const std::string& endpoint, bool must_renew);

  std::mutex token_mutex_;
  std::string token_;
};

std::unique_ptr<source> conflux_source(const options& chosen,
                                       const std::stop_token& stop);
std::unique_ptr<source> nacos_source(const options& chosen,
                                     const std::stop_token& stop);

} // namespace muster::sdk
