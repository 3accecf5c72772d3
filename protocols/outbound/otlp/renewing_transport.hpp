#pragma once

#include <memory>

#include "protocols/outbound/otlp/transport.hpp"

namespace muster::otlp {

/// Wraps `first`, which was opened for `to` from `settings`. It opens a new
/// transport when the headers or the TLS files have changed, and reports each
/// outcome for the status.
std::unique_ptr<transport> renewing(std::unique_ptr<transport> first,
                                    const receiver& to, texts settings);

} // namespace muster::otlp
