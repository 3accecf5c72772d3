#include "protocols/apis/k8s/sync/events.hpp"

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/k8s/client/object.hpp"

namespace muster::k8s {

namespace {

constexpr std::size_t event_message_bytes_max = 1'000;

std::string event_body(const warning_event& event, std::string_view uid) {
  const auto& [kind, id] = event.subject;
  const auto message = join(event.messages, "; ");
  const auto time = rfc3339_millis(to_unix_ms(event.time));
  return json::serialize(json::object{
      {"metadata", json::object{{"generateName", "muster-sync-"}}},
      {"involvedObject", json::object{{"apiVersion", "v1"},
                                      {"kind", kind},
                                      {"namespace", namespace_in(id)},
                                      {"name", name_in(id)},
                                      {"uid", uid}}},
      {"type", "Warning"},
      {"reason", "SyncProblem"},
      {"message", to_utf8(message.substr(0, event_message_bytes_max))},
      {"source", json::object{{"component", "muster"}}},
      {"firstTimestamp", time},
      {"lastTimestamp", time},
      {"count", 1}});
}

} // namespace

boost::asio::awaitable<result<void>> create_event(api_client& client,
                                                  const warning_event& event,
                                                  std::stop_token stop) {
  const auto& [kind, id] = event.subject;
  const auto space = "/api/v1/namespaces/" + std::string(namespace_in(id));
  // `kubectl describe` finds events by the object's UID. The sync is allowed to
  // list the object, but not always to get it.
  const api_request lookup{
      .path = space + '/' + ascii::lower(kind) + 's',
      .query = "fieldSelector="
               + percent_encode("metadata.name=" + std::string(name_in(id))),
      .accept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;"
                "v=v1,application/json"};
  const auto found = co_await client.send(lookup, stop);
  if (!found)
    co_return fail(errc::unavailable, found.error().message);
  const auto list = parse_or_null(found->body);
  const auto& items = items_at(list, {"items"});
  const api_request creation{
      .method = "POST",
      .path = space + "/events",
      .body = event_body(
          event, items.empty() ? "" : text_at(items[0], {"metadata", "uid"}))};
  const auto made = co_await client.send(creation, stop);
  if (!made)
    co_return fail(errc::unavailable, made.error().message);
  const auto status = made->status;
  if (status / 100 == 2)
    co_return result<void>{};
  co_return fail(status == 429 || status >= 500 ? errc::unavailable
                                                : errc::permission_denied,
                 refusal_text(*made));
}

} // namespace muster::k8s
