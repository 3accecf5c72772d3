#include "protocols/apis/k8s/client/watch_state.hpp"

#include <algorithm>

#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/text.hpp"

namespace muster::k8s {

namespace {

constexpr std::uint64_t first_delay_ms = 800;
constexpr std::uint64_t delay_max_ms = 30'000;
constexpr std::uint64_t retry_after_max_s = 300;
constexpr std::uint64_t watch_seconds_min = 300;
constexpr std::size_t event_bytes_max = std::size_t{16} << 20U;

/// Null if the text is not JSON. The value must not outlive `memory`.
json::value parse_into(json::monotonic_resource& memory,
                       std::string_view text) {
  json::parse_options options;
  options.max_depth = 128; // managedFields nest deeply
  json::error_code ignored;
  return json::parse(text, ignored, &memory, options);
}

} // namespace

std::uint64_t watch_state::random_below(std::uint64_t limit) {
  return mix(++random_) % limit;
}

api_request watch_state::next_request() {
  api_request out{.path = what_.path};
  searched_ = 0;
  if (is_watching_)
    out.query =
        "watch=true&allowWatchBookmarks=true&resourceVersion="
        + percent_encode(version_) + "&timeoutSeconds="
        + std::to_string(watch_seconds_min + random_below(watch_seconds_min));
  else
    out.query = "limit=" + std::to_string(what_.page_size)
                + (next_page_.empty() ? "" : "&continue=")
                + percent_encode(next_page_);
  if (!what_.label_selector.empty())
    out.query += "&labelSelector=" + percent_encode(what_.label_selector);
  if (what_.is_metadata_only)
    out.accept = std::string("application/json;as=PartialObjectMetadata")
                 + (is_watching_ ? "" : "List")
                 + ";g=meta.k8s.io;v=v1,application/json";
  return out;
}

void watch_state::start_list() {
  is_watching_ = false;
  next_page_.clear();
  into_.end_list(false);
}

result<void> watch_state::read_page(std::string_view body) {
  json::monotonic_resource memory;
  const auto page = parse_into(memory, body);
  const auto version = text_at(page, {"metadata", "resourceVersion"});
  // Any other JSON, such as a proxy's, would look like an empty list.
  if (version.empty() || !text_at(page, {"kind"}).ends_with("List"))
    return fail(errc::data_loss, "the response is not a Kubernetes list");
  version_ = version;
  next_page_ = text_at(page, {"metadata", "continue"});
  for (const auto& object : items_at(page, {"items"}))
    into_.stage(object);
  return {};
}

bool watch_state::end_page() {
  is_watching_ = next_page_.empty();
  if (is_watching_)
    into_.end_list(true);
  return is_watching_;
}

void watch_state::read_event(std::string_view line, progress& out) {
  if (line.find_first_not_of(" \r") == std::string_view::npos)
    return;
  json::monotonic_resource memory;
  const auto event = parse_into(memory, line);
  const auto type = text_at(event, {"type"});
  const auto& object = value_at(event, {"object"});
  if (type == "ERROR") {
    out.status = static_cast<unsigned>(number_at(object, {"code"}));
    out.failure = std::to_string(out.status) + ' '
                  + std::string(text_at(object, {"message"}));
    return;
  }
  const auto version = text_at(object, {"metadata", "resourceVersion"});
  if (version.empty()) {
    // Watching again would bring the same line.
    start_list();
    out.failure = "a watch event is malformed";
    return;
  }
  version_ = version;
  if (type == "ADDED" || type == "MODIFIED" || type == "DELETED")
    out.has_changes |= into_.change(object, type == "DELETED");
}

watch_state::progress watch_state::read_events(std::string& received) {
  progress out;
  std::size_t start = 0;
  for (auto end = received.find('\n', searched_);
       end != std::string::npos && out.failure.empty();
       end = received.find('\n', start)) {
    read_event(std::string_view(received).substr(start, end - start), out);
    start = end + 1;
  }
  received.erase(0, start);
  searched_ = received.size();
  if (searched_ > event_bytes_max) {
    start_list();
    out.failure = "a watch event is larger than 16 MiB";
  }
  return out;
}

milliseconds watch_state::on_failure(unsigned status,
                                     std::string_view retry_after) {
  const bool falls_back = status == 404 && !what_.fallback_path.empty();
  if (falls_back)
    std::swap(what_.path, what_.fallback_path);
  // 504 says that the version is from the future, as after a restore of etcd.
  if (falls_back || status == 410 || status == 504)
    start_list();
  if ((falls_back || status == 410) && !std::exchange(has_restarted_, true))
    return {};
  const auto earlier = std::min(failures_++, 8U);
  const auto base = std::min(first_delay_ms << earlier, delay_max_ms);
  const auto asked_s = std::min(
      parse_number<std::uint64_t>(retry_after).value_or(0), retry_after_max_s);
  return milliseconds(std::max(base - random_below(base / 4), asked_s * 1'000));
}

} // namespace muster::k8s
