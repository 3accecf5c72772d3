#include "tools/musterctl/apply/protected_config.hpp"

#include <format>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl::gitops {

using namespace conflux;

namespace {
namespace protecting {

/// Enough to recognize a content, and too little to test guesses of a secret.
constexpr std::size_t fingerprint_digits = 6;

result<json::value> call(const node_client& node, const char* method,
                         const char* route, parameters query,
                         const json::object& body = {}) {
  const auto missing =
      node.name() + " has no change requests; is this the main port?";
  auto done =
      call_admin_api(node,
                     {.method = method,
                      .path = std::string("/muster/v1/") + route,
                      .bytes = body.empty() ? "" : json::serialize(body),
                      .query = std::move(query),
                      .response_bytes_max = file_bytes_max},
                     missing, errc::invalid_argument);
  if (!done && done.error().message == missing)
    done.error().code = errc::unimplemented;
  return done;
}

bool is_denial(const error& why) {
  return why.code == errc::unauthenticated
         || why.code == errc::permission_denied;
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

void policy_source::tolerate(const error& why) const {
  // A name that is invalid for a policy has none.
  if (!is_optional_
      || (why.code != errc::unimplemented && why.code != errc::not_found
          && why.code != errc::invalid_argument && !protecting::is_denial(why)))
    throw stop{without_unknown_outcome(why)};
}

const json::array& policy_source::changes(const parameters& query) {
  if (const auto known = changes_.find(query); known != changes_.end())
    return known->second;
  json::array all;
  std::string from;
  do {
    auto paged = query;
    paged.insert(paged.end(), {{"limit", "1000"}, {"from", from}});
    const auto page =
        protecting::call(node_, "GET", "changes", std::move(paged));
    if (!page) {
      tolerate(page.error());
      break;
    }
    const auto& rows = items_at(*page, "changes");
    all.insert(all.end(), rows.begin(), rows.end());
    from = stringify(*page, "next");
  } while (!from.empty());
  return changes_[query] = std::move(all);
}

const json::array& policy_source::open_changes(const std::string& api,
                                               const std::string& scope) {
  const parameters query{{"api", api}, {"scope", scope}};
  try {
    return changes(query);
  } catch (const stop& refusal) {
    // A cluster that has no policy, as during an upgrade, must not need this.
    if (!is_optional_)
      throw;
    warn("the rollouts in " + scope + " are unknown: " + refusal.why.message);
    return changes_[query];
  }
}

std::optional<policy_source::open_change>
policy_source::rollout_of(const std::string& api, const std::string& scope,
                          const std::string& path) {
  std::optional<open_change> out;
  for (const auto& change : open_changes(api, scope)) {
    if (stringify(change, "config") != path)
      continue;
    const open_change found{stringify(change, "id"),
                            stringify(change, "state")};
    if (found.state == "RUNNING" || found.state == "PAUSED")
      out = found;
  }
  return out;
}

void policy_source::warn_of_other_changes(
    const std::string& api, const config_folder::scope_list& directories,
    const report& outcomes) try {
  for (const auto& [scope, directory] : directories)
    for (const auto& change : open_changes(api, scope)) {
      const auto id = stringify(change, "id");
      const auto state = stringify(change, "state");
      const auto path = stringify(change, "config");
      if ((state == "PENDING" || state == "APPROVED")
          && path.starts_with(directory + '/') && !outcomes.has_proposal(id))
        warn(std::format("{}/{}: the change {} is {}, but this run did not "
                         "request it; cancel or reject it if it is outdated",
                         scope, path, id, state));
    }
} catch (const stop& refusal) {
  // The writes are done, so a failure here must not hide their report.
  warn("cannot look for other pending changes: " + refusal.why.message);
}

protected_config::protected_config(policy_source& source,
                                   const std::string& api,
                                   const std::string& scope, std::string path)
    : source_(&source), path_(std::move(path)),
      query_{{"api", api}, {"scope", scope}, {"config", path_}} {
  auto found = protecting::call(source.node_, "POST", "masks", query_);
  if (!found) {
    source.tolerate(found.error());
    if (protecting::is_denial(found.error())
        && !std::exchange(source.has_warned_, true))
      warn("without a login, diffs do not hide what a policy masks");
    return;
  }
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

void protected_config::validate(const request& wanted) const {
  using namespace protecting;
  auto query = query_;
  query.emplace_back("dryRun", "true");
  const auto tried =
      call(source_->node_, "POST", "changes", query, body_of(wanted));
  // Other errors, such as a running change, are not the file's fault.
  if (!tried && tried.error().code == errc::invalid_argument)
    refuse("the server would reject it: " + tried.error().message);
  if (tried)
    for (const auto& hazard : strings_at(*tried, "warnings"))
      warn(hazard);
}

protected_config::outcome protected_config::propose(const request& wanted,
                                                    bool is_dry) const {
  using namespace protecting;
  const auto note = note_of(wanted);
  // A job that runs this regularly must not repeat what was stopped.
  auto listing = query_;
  listing.back() = {"all", "true"};
  for (const auto& one : source_->changes(listing)) {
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
