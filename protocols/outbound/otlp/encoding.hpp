#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/outbound/otlp/configuration.hpp"

namespace muster::otlp {

using batch = std::vector<std::unique_ptr<trace::span_record>>;

/// Serializes trace spans as an OpenTelemetry (OTLP) ExportTraceServiceRequest.
std::string encode(const texts& resource, const batch& spans);

} // namespace muster::otlp
