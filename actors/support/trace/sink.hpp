#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/support/trace/span.hpp"

namespace muster::trace {

struct span_record {
  using value = std::variant<std::string, std::uint64_t>;

  trace_context own;                    ///< its `parent` is the id of this span
  std::array<std::uint8_t, 8> parent{}; ///< all zero for a root span
  std::string name = {};
  kind of = kind::internal;
  std::chrono::system_clock::time_point began = {}, ended = {};
  std::vector<std::pair<const char*, value>> attributes = {};
  bool failed = false;
};

/// Sampling and recording options.
struct rules {
  double ratio = 1; ///< share of traces that are sampled
  /// A caller's sampling decision overrides the ratio.
  bool follows_parent = true;
  /// If false, callers' trace contexts are ignored.
  bool reads_parent = true;
  bool has_sensitive = false;
};

/// Receives finished spans. It is called on any thread and must never block.
class sink {
public:
  virtual ~sink() = default;
  virtual void take(std::unique_ptr<span_record> finished) noexcept = 0;
};

/// Sets the process-wide sink; null turns tracing off. Call it only while no
/// other thread creates or ends spans.
void install(sink* to, const rules& by = {});

} // namespace muster::trace
