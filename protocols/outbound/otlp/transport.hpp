#pragma once

#include <memory>
#include <stop_token>
#include <string>

#include "actors/core/base/result.hpp"
#include "protocols/outbound/otlp/configuration.hpp"

namespace muster::otlp {

/// The outcome of sending one batch of spans to an OpenTelemetry collector.
struct delivery {
  enum class verdict : std::uint8_t { taken, try_again, refused };
  verdict outcome = verdict::taken;
  /// The receiver's response if it accepted the request, or else the reason.
  std::string text = {};
  milliseconds wait{}; ///< the retry delay that the receiver requests
};

/// Sends requests and blocks. The exporter owns it and uses it on its thread.
class transport {
public:
  virtual ~transport() = default;
  virtual delivery send(const std::string& request, milliseconds at_most,
                        const std::stop_token& stop) = 0;
};

/// Fails with `failed_precondition` if a file of `to` is not a certificate or
/// not the matching key.
result<std::unique_ptr<transport>> open_transport(const receiver& to);

/// Used by `open_transport` once the files are checked.
std::unique_ptr<transport> grpc_transport(const receiver& to);

} // namespace muster::otlp
