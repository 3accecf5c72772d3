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

/// A piece of work, from the object's making to `end` or its destruction. One
/// that is not sampled is empty, and all its functions do nothing. One thread
/// at a time.
class span {
public:
  span() = default;
  span(const trace_context& parent, std::string_view name,
       kind of = kind::internal) {
    if (parent.is_sampled())
      begin(parent, name, of);
  }

  /// Where work enters the process: the sampler decides. `context` is what came
  /// in, if anything, and becomes what is to be handed on.
  static span enter(trace_context& context, kind of = kind::server);
  /// Of a request to an actor, named after the message. `context` as above.
  static span ask(trace_context& context, const std::type_info& message);

  explicit operator bool() const noexcept { return record_ != nullptr; }
  /// For the spans below this one.
  trace_context context() const noexcept;

  span& name(std::string_view text);
  /// `key` is static. An empty value is left out, a long one cut.
  span& set(const char* key, std::string_view value);
  span& set(const char* key, std::uint64_t value);
  /// A name that a client chose: left out unless the operator wants those.
  span& set_sensitive(const char* key, std::string_view value);
  /// `type` is one of few texts, and no message: those hold clients' names.
  void fail(std::string_view type);
  /// The same, unless it only says that the request was not a good one.
  void fail(errc code);
  void end() noexcept { record_.reset(); }

private:
  struct to_sink {
    void operator()(span_record* finished) const noexcept;
  };
  void begin(const trace_context& parent, std::string_view text, kind of);

  std::unique_ptr<span_record, to_sink> record_;
};

/// Ends when the last of many has done its part. Null: not sampled.
using shared_span = std::shared_ptr<const span>;
/// Of telling so many watchers of a change.
shared_span push_span(const trace_context& change, std::string_view name,
                      std::uint64_t watchers);

} // namespace muster::trace
