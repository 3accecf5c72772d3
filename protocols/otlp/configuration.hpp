#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/trace/sink.hpp"

namespace muster::otlp {

using texts = std::map<std::string, std::string, std::less<>>;

struct receiver {
  bool is_grpc = true;
  bool uses_tls = false;
  bool is_gzipped = false;
  std::string host = {}; ///< without brackets
  std::uint16_t port = 0;
  std::string target = {}; ///< of HTTP: path and query
  texts headers = {};      ///< names in lower case; may be secrets
  std::string ca = {}, certificate = {}, key = {}; ///< PEM files

  std::string authority() const;
};

/// Defaults are those of OpenTelemetry's SDKs.
struct batching {
  std::size_t queue_max = 2048;
  std::size_t batch_max = 512;
  milliseconds delay{5'000};          ///< of a batch that is not full
  milliseconds try_timeout{10'000};   ///< of one request
  milliseconds batch_timeout{30'000}; ///< of all tries together
  milliseconds first_pause{250};      ///< between two; it doubles
  milliseconds stop_timeout{2'000};   ///< for what is left at the end
};

struct configuration {
  receiver to;
  batching batches;
  trace::rules rules;
  texts resource;
};

/// `given`: settings by their usual names; an empty one is not set. A wrong
/// value is a warning, which shows no secret, and its default counts. None:
/// traces are off, or it is not clear where they would go.
std::optional<configuration> configure(const texts& given,
                                       std::vector<std::string>& warnings);

} // namespace muster::otlp
