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
  const auto fingerprint = plain_md5_hex(wanted.type + '\n' + wanted.content)
                               .substr(0, fingerprint_digits);
  const std::string part = wanted.action == "PUBLISH" ? "content " : "schema ";
  return (wanted.message.empty() ? "musterctl apply" : wanted.message) + " ("
         + (wanted.action == "DELETE" ? "deletion" : part + fingerprint) + ')';
}

json::object body_of(const protected_config::request& wanted) {
  json::object out{{"note", note_of(wanted)},
                   {"action", wanted.action},
                   {"type", wanted.type}};
  if (wanted.action != "DELETE")
    out["content"] = wanted.content;
  return out;
}

} // namespace protecting
} // namespace

protected_config::protected_config(policy_source& source,
                                   const std::string& api,
                                   const std::string& scope, std::string path)
    : source_(&source), path_(std::move(path)),
      query_{{"api", api}, {"scope", scope}, {"config", path_}} {
  auto found = protecting::call(source.node_, "POST", "masks", query_);
  // After a failure that may pass, the secrets must not be shown.
  if (!found && source.is_optional_ && found.error().code != errc::unavailable
      && found.error().code != errc::deadline_exceeded)
    return;
  if (!found)
    throw stop{without_unknown_outcome(found.error())};
  needs_request_ = value_at(*found, "needsRequest") == true;
  has_masks_ = value_at(*found, "hasMasks") == true;
}

bool protected_config::mask(std::string& before, std::string& after,
                            const std::string& type) const {
  if (!has_masks_)
    return false;
  const json::object body{
      {"texts", json::array{to_utf8(before), to_utf8(after)}}, {"type", type}};
  const auto found =
      must(protecting::call(source_->node_, "POST", "masks", query_, body));
  if (value_at(found, "isMasked") != true)
    return false;
  const auto shown = strings_at(found, "texts");
  before = shown.at(0);
  after = shown.at(1);
  return true;
}

void protected_config::reveal() const {
  if (has_masks_)
    must(protecting::call(source_->node_, "POST", "masks/reveal", query_));
}

const json::array& protected_config::changes_of_scope() const {
  const parameters scope(query_.begin(), query_.end() - 1);
  if (const auto known = source_->changes_.find(scope);
      known != source_->changes_.end())
    return known->second;
  json::array all;
  std::string from;
  do {
    auto query = scope;
    query.insert(query.end(),
                 {{"all", "true"}, {"limit", "1000"}, {"from", from}});
    const auto page = must(
        protecting::call(source_->node_, "GET", "changes", std::move(query)));
    const auto& rows = items_at(page, "changes");
    all.insert(all.end(), rows.begin(), rows.end());
    from = stringify(page, "next");
  } while (!from.empty());
  return source_->changes_[scope] = std::move(all);
}

void protected_config::validate(const request& wanted) const {
  using namespace protecting;
  auto query = query_;
  query.emplace_back("dryRun", "true");
  const auto tried =
      call(source_->node_, "POST", "changes", query, body_of(wanted));
  // Other errors, such as a running change, are not the file's fault.
  if (!tried && tried.error().code == errc::invalid_argument)
    refuse("the server would reject it: " + tried.error().message);
}

protected_config::outcome protected_config::propose(const request& wanted,
                                                    bool is_dry) const {
  using namespace protecting;
  const auto note = note_of(wanted);
  // A job that runs this regularly must not repeat what was stopped.
  for (const auto& one : changes_of_scope()) {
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
      must(call(source_->node_, "POST", "changes", query_, body_of(wanted)));
  return {"propose", stringify(made, "id"), stringify(made, "state")};
}

} // namespace muster::ctl::gitops
