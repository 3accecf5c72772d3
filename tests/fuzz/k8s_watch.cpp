// A Kubernetes list on the first line, and then watch events. The store must
// not depend on how the events are split, and a failed list must change
// nothing.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/split.hpp"
#include "protocols/apis/k8s/client/watch_state.hpp"
#include "tests/fuzz/pieces.hpp"

using namespace muster;
using fuzz::require;

namespace {

struct service {
  k8s::label_map labels;
  std::int64_t ports = 0;
  bool is_ready = false;

  bool operator==(const service&) const = default;
};

std::optional<service> read_service(const k8s::json::value& object) {
  // Otherwise the sync would patch an unchanged object forever.
  require(k8s::satisfies(object, object));
  if (text_at(object, {"spec", "type"}) == "ExternalName")
    return std::nullopt;
  service out{.labels = k8s::texts_at(object, {"metadata", "labels"}),
              .is_ready = flag_at(object, {"status", "ready"})};
  for (const auto& port : items_at(object, {"spec", "ports"}))
    out.ports ^= number_at(port, {"port"});
  return out;
}

struct watch_result {
  k8s::collection<service>::object_map objects;
  std::string failure;
  std::string next_query;
  bool has_changes = false;

  bool operator==(const watch_result&) const = default;
};

watch_result follow(std::string_view list, const fuzz::pieces& events) {
  k8s::collection<service> store(read_service);
  k8s::watch_state state({.path = "/api/v1/services"}, store, 1);
  if (!state.read_page(list) || !state.end_page())
    require(store.objects().empty() && !state.is_watching());
  const auto listed = store.objects();
  watch_result out;
  std::string received;
  for (const auto bytes : events) {
    if (!state.is_watching() || !out.failure.empty())
      break;
    const auto progress = state.read_events(received.append(bytes));
    out.has_changes = out.has_changes || progress.has_changes;
    out.failure = progress.failure;
    if (!out.failure.empty())
      require(state.on_failure(progress.status) <= std::chrono::seconds{30});
  }
  out.objects = store.objects();
  require(out.has_changes || out.objects == listed);
  require(out.has_changes != store.take_changed().empty());
  // The server's version and continuation token are part of the next request.
  out.next_query = state.next_request().query;
  require(out.next_query.find_first_of(" #\r\n") == std::string::npos);
  return out;
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view events(reinterpret_cast<const char*>(data), size);
  const auto list = take_until(events, '\n');
  require(follow(list, {events}) == follow(list, fuzz::split_randomly(events)));
  return 0;
}
