#include "tools/musterctl/apply/protected_config.hpp"

#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"

namespace muster::ctl::gitops {

using namespace conflux;

namespace {
namespace protecting {

/// Enough to recognize a content, and too little to test guesses of a secret.
constexpr std::size_t fingerprint_digits = 6;

result<json::value> call(const node_client& node, const char* method,
                         const char* route, parameters query,
                         const json::object& body = {}) {
  return call_admin_api(node,
                        {.method = method,
                         .path = std::string("/muster/v1/") + route,
                         .bytes = body.empty() ? "" : json::serialize(body),
                         .query = std::move(query),
                         .response_bytes_max = file_bytes_max},
                        node.name() + " has no change requests",
                        errc::invalid_argument);
}

std::string note_of(const protected_config::request& wanted) {
  const auto what =
      wanted.content ? "content "
                           + plain_md5_hex(wanted.type + '\n' + *wanted.content)
                                 .substr(0, fingerprint_digits)
                     : "deletion";
  return (wanted.message.empty() ? "musterctl apply" : wanted.message) + " ("
         + what + ')';
}

json::object body_of(const protected_config::request& wanted) {
  if (!wanted.content)
    return {{"note", note_of(wanted)}, {"action", "DELETE"}};
  return {{"note", note_of(wanted)},
          {"content", *wanted.content},
          {"type", wanted.type}};
}

} // namespace protecting
} // namespace

protected_config::protected_config(const node_client& node,
                                   const std::string& space, std::string path)
    : node_(&node), path_(std::move(path)),
      query_{{"api", "nacos"}, {"scope", space}, {"config", path_}} {
  if (const auto found = protecting::call(node, "POST", "masks", query_)) {
    needs_request_ = value_at(*found, "needsRequest") == true;
    has_masks_ = value_at(*found, "hasMasks") == true;
  }
}

void protected_config::mask(std::string& before, std::string& after,
                            const std::string& type) const {
  if (!has_masks_)
    return;
  const json::object body{
      {"texts", json::array{to_utf8(before), to_utf8(after)}}, {"type", type}};
  const auto shown = strings_at(
      must(protecting::call(*node_, "POST", "masks", query_, body)), "texts");
  before = shown.at(0);
  after = shown.at(1);
}

void protected_config::validate(const request& wanted) const {
  using namespace protecting;
  auto query = query_;
  query.emplace_back("dryRun", "true");
  const auto tried = call(*node_, "POST", "changes", query, body_of(wanted));
  // Other errors, such as a running change, are not the file's fault.
  if (!tried && tried.error().code == errc::invalid_argument)
    refuse("the server would reject it: " + tried.error().message);
}

protected_config::outcome protected_config::propose(const request& wanted,
                                                    bool is_dry) const {
  using namespace protecting;
  const auto note = note_of(wanted);
  auto listing = query_;
  listing.back() = {"all", "true"};
  listing.emplace_back("limit", "1000");
  const auto earlier = must(call(*node_, "GET", "changes", std::move(listing)));
  // A job that runs this regularly must not repeat what was stopped.
  for (const auto& one : items_at(earlier, "changes")) {
    const auto state = stringify(one, "state");
    if (stringify(one, "config") != path_)
      continue;
    if (state == "COMPLETED")
      break;
    if (stringify(one, "note") != note || state == "STALE" || state == "FAILED"
        || state == "CANCELED")
      continue;
    const bool was_stopped = state == "REJECTED" || state == "ROLLED_BACK";
    return {was_stopped ? "rejected" : "wait", stringify(one, "id"), state};
  }
  if (is_dry)
    return {"propose"};
  const auto made =
      must(call(*node_, "POST", "changes", query_, body_of(wanted)));
  return {"propose", stringify(made, "id"), stringify(made, "state")};
}

} // namespace muster::ctl::gitops
