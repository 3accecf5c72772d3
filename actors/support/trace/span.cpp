#include "actors/support/trace/span.hpp"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <random>
#include <span>

#include <cxxabi.h>

#include "actors/core/base/utf8.hpp"
#include "actors/support/trace/sink.hpp"

namespace muster::trace {

namespace {

constexpr std::size_t value_bytes_max = 256;

sink* the_sink = nullptr;
rules the_rules;

/// IDs must be unique but need not be secret. The result is never all zero.
void draw(std::span<std::uint8_t> id) {
  thread_local std::mt19937_64 source{[] {
    std::random_device seed;
    return (std::uint64_t{seed()} << 32U) | seed();
  }()};
  for (; !id.empty(); id = id.subspan(sizeof(std::uint64_t))) {
    const auto bits = std::max<std::uint64_t>(source(), 1);
    std::memcpy(id.data(), &bits, sizeof bits);
  }
}

/// Uses the ID's last seven bytes, which W3C requires to be random, so that all
/// samplers with the same ratio keep the same traces.
bool is_within_ratio(const trace_context& one) {
  std::uint64_t value = 0;
  for (const auto byte : std::span(one.trace).last<7>())
    value = (value << 8U) | byte;
  return value < static_cast<std::uint64_t>(the_rules.ratio * 0x1p56);
}

} // namespace

void install(sink* to, const rules& by) {
  the_sink = to;
  the_rules = by;
}

bool is_on() noexcept {
  return the_sink != nullptr;
}

void span::begin(const trace_context& parent, std::string_view text, kind of) {
  if (!is_on())
    return;
  record_.reset(new span_record{parent, parent.parent, std::string(text), of,
                                std::chrono::system_clock::now()});
  draw(record_->own.parent);
}

void span::to_sink::operator()(span_record* finished) const noexcept {
  std::unique_ptr<span_record> owned(finished);
  // The wall clock may have been set back.
  owned->ended = std::max(owned->began, std::chrono::system_clock::now());
  if (is_on())
    the_sink->take(std::move(owned));
}

span span::enter(trace_context& context, kind of) {
  if (!is_on())
    return {};
  const bool has_parent = the_rules.reads_parent && context != trace_context{};
  if (!has_parent) {
    context = {};
    draw(context.trace);
  }
  if (!has_parent || !the_rules.follows_parent)
    context.flags = is_within_ratio(context) ? trace_context::sampled : 0;
  span out(context, {}, of);
  if (out)
    context = out.context();
  else if (!has_parent)
    context = {};
  return out;
}

span span::ask(trace_context& context, const std::type_info& message) {
  span out(context, "ask ");
  if (!out)
    return out;
  context = out.context();
  const std::unique_ptr<char, decltype(&std::free)> plain(
      abi::__cxa_demangle(message.name(), nullptr, nullptr, nullptr),
      &std::free);
  const std::string_view type = plain ? plain.get() : message.name();
  out.record_->name += type.substr(type.rfind(':') + 1);
  return out;
}

trace_context span::context() const noexcept {
  return record_ ? record_->own : trace_context{};
}

span& span::name(std::string_view text) {
  if (record_)
    record_->name = text;
  return *this;
}

span& span::set(const char* key, std::string_view value) {
  if (record_ && !value.empty())
    record_->attributes.emplace_back(key,
                                     to_utf8(value.substr(0, value_bytes_max)));
  return *this;
}

span& span::set(const char* key, std::uint64_t value) {
  if (record_)
    record_->attributes.emplace_back(key, value);
  return *this;
}

span& span::set_sensitive(const char* key, std::string_view value) {
  return the_rules.has_sensitive ? set(key, value) : *this;
}

void span::fail(std::string_view type) {
  if (record_ && !std::exchange(record_->failed, true))
    set("error.type", type);
}

void span::fail(errc code) {
  static constexpr std::array own_faults{
      errc::unknown,  errc::deadline_exceeded, errc::resource_exhausted,
      errc::internal, errc::unavailable,       errc::data_loss};
  if (std::ranges::find(own_faults, code) != own_faults.end())
    fail(to_string(code));
}

shared_span push_span(const trace_context& change, std::string_view name,
                      std::uint64_t watchers) {
  if (watchers == 0 || !change.is_sampled() || !is_on())
    return nullptr;
  auto out = std::make_shared<span>(change, name, kind::producer);
  out->set("muster.watchers", watchers);
  return out;
}

} // namespace muster::trace
