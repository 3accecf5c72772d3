#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <typeinfo>

#include "actors/core/base/result.hpp"
#include "actors/core/base/trace_context.hpp"

namespace muster::trace {

struct span_record;

/// Numbers as in OTLP.
enum class kind : std::uint8_t { internal = 1, server, client, producer };

/// Whether this process records any spans.
bool is_on() noexcept;

/// A unit of work that lasts from construction until `end` or destruction. An
/// unsampled span is empty, and its functions do nothing. Only one thread may
/// use it at a time.
class span {
public:
  span() = default;
  span(const trace_context& parent, std::string_view name,
       kind of = kind::internal) {
    if (parent.is_sampled())
      begin(parent, name, of);
  }

  /// Starts a span where work enters the process, if the sampler chooses it.
  /// `context` holds the incoming context, if any, and receives the one to pass
  /// on.
  static span enter(trace_context& context, kind of = kind::server);
  /// Starts a span for a request to an actor, named after the message.
  /// `context` works as in `enter`.
  static span ask(trace_context& context, const std::type_info& message);

  explicit operator bool() const noexcept { return record_ != nullptr; }
  /// The context for child spans.
  trace_context context() const noexcept;

  span& name(std::string_view text);
  /// `key` must be static. An empty value is omitted and a long one truncated.
  span& set(const char* key, std::string_view value);
  span& set(const char* key, std::uint64_t value);
  /// For names that a client chose. They are omitted unless the operator
  /// enables them.
  span& set_sensitive(const char* key, std::string_view value);
  /// `type` must come from a small fixed set. Do not pass a message, because
  /// messages contain clients' names.
  void fail(std::string_view type);
  /// The same, but it ignores codes that only indicate a bad request.
  void fail(errc code);
  void end() noexcept { record_.reset(); }

private:
  struct to_sink {
    void operator()(span_record* finished) const noexcept;
  };
  void begin(const trace_context& parent, std::string_view text, kind of);

  std::unique_ptr<span_record, to_sink> record_;
};

/// A span that ends when its last owner releases it. Null if it is not sampled.
using shared_span = std::shared_ptr<const span>;
/// Starts a span for notifying `watchers` watchers of a change.
shared_span push_span(const trace_context& change, std::string_view name,
                      std::uint64_t watchers);

} // namespace muster::trace
