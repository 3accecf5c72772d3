#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include <openssl/types.h>
#include <prometheus/collectable.h>

#include "actors/core/base/clock.hpp"
#include "actors/support/tls/expiry.hpp"
#include "protocols/base/metrics/metrics.hpp"

namespace muster {

/// Announces the expiry of the certificates that this node has loaded, as a
/// metric, as warnings and in the log. Any thread.
class certificate_monitor final : public prometheus::Collectable {
public:
  /// `node` is this node's address, for the messages. `time` must outlive this.
  certificate_monitor(std::string node, const clock& time);

  /// Replaces what is known about `use`, which is "cluster", "http" or "sdk".
  /// `context` has loaded the two files; `ca_file` may be empty.
  void track(const std::string& use, SSL_CTX& context,
             const std::string& certificate_file, const std::string& ca_file);

  std::vector<common::warning> warnings() const;
  /// Logs the warnings if they have changed, and otherwise once a day.
  void log_warnings();
  std::vector<prometheus::MetricFamily> Collect() const override;

private:
  /// Of the certificates in a file, the one that expires first.
  struct tracked {
    std::string file;
    tls::validity period;
    const char* remedy;
  };

  const std::string node_;
  const clock& time_;
  mutable std::mutex mutex_;
  std::map<std::string, tracked> by_label_;
  std::vector<std::string> logged_;
  steady_time logged_at_{};
};

} // namespace muster
