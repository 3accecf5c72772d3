#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/support/trace/sink.hpp"

namespace muster::otlp {

using texts = std::map<std::string, std::string, std::less<>>;

struct receiver {
  bool is_grpc = true;
  bool uses_tls = false;
  bool is_gzipped = false;
  std::string host = {}; ///< without brackets
  std::uint16_t port = 0;
  std::string target = {}; ///< the HTTP path and query
  texts headers = {};      ///< lowercase names; values may be secrets
  std::string ca = {}, certificate = {}, key = {}; ///< PEM files

  std::string authority() const;
};

/// Defaults are those of OpenTelemetry's SDKs.
struct batching {
  std::size_t queue_max = 2048;
  std::size_t batch_max = 512;
  milliseconds delay{5'000};          ///< the wait for a batch that is not full
  milliseconds try_timeout{10'000};   ///< for one request
  milliseconds batch_timeout{30'000}; ///< for all attempts together
  milliseconds first_pause{250};      ///< between attempts; it doubles
  milliseconds stop_timeout{2'000};   ///< for flushing at shutdown
};

struct configuration {
  receiver to;
  batching batches;
  trace::rules rules;
  texts resource;
};

/// Reads the settings of OpenTelemetry (OTLP) trace export. `input` has them
/// under their standard names, and an empty value is unset. An invalid value
/// causes a warning, without secrets, and its default applies. Returns nullopt
/// if tracing is off or its destination is unclear.
std::optional<configuration> configure(const texts& input,
                                       std::vector<std::string>& warnings);

} // namespace muster::otlp
