#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/trace/span.hpp"

namespace muster::trace {

struct span_record {
  using value = std::variant<std::string, std::uint64_t>;

  trace_context own;                    ///< its `parent` is the id of this span
  std::array<std::uint8_t, 8> parent{}; ///< all zero: it is the root
  std::string name = {};
  kind of = kind::internal;
  std::chrono::system_clock::time_point began = {}, ended = {};
  std::vector<std::pair<const char*, value>> attributes = {};
  bool failed = false;
};

/// What is recorded.
struct rules {
  double ratio = 1; ///< of traces
  /// A caller's decision goes before the ratio.
  bool follows_parent = true;
  /// False: what callers say of their traces is not looked at.
  bool reads_parent = true;
  bool has_sensitive = false;
};

/// Where finished spans go. Any thread; never waits.
class sink {
public:
  virtual ~sink() = default;
  virtual void take(std::unique_ptr<span_record> finished) noexcept = 0;
};

/// For the whole process; null: off. Only while no other thread makes or ends
/// spans.
void install(sink* to, const rules& by = {});

} // namespace muster::trace
