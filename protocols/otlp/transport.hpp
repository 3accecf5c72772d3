#pragma once

#include <memory>
#include <stop_token>
#include <string>

#include "actors/core/base/result.hpp"
#include "protocols/otlp/configuration.hpp"

namespace muster::otlp {

/// What came of one request.
struct delivery {
  enum class verdict : std::uint8_t { taken, try_again, refused };
  verdict said = verdict::taken;
  /// The receiver's answer if it was taken, else the reason.
  std::string text = {};
  milliseconds wait{}; ///< that the receiver asks for
};

/// Blocks. One thread.
class transport {
public:
  virtual ~transport() = default;
  virtual delivery send(const std::string& request, milliseconds at_most,
                        const std::stop_token& stop) = 0;
};

/// `failed_precondition`: a file of `to` is no certificate, or not its key.
result<std::unique_ptr<transport>> open_transport(const receiver& to);

/// Part of that, once the files were checked.
std::unique_ptr<transport> grpc_transport(const receiver& to);

} // namespace muster::otlp
