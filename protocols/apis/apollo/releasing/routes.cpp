#include "protocols/apis/apollo/releasing/routes.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <boost/json/parse.hpp>

#include "actors/core/model/apollo/releasing.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/apis/apollo/open_api/conditional.hpp"
#include "protocols/apis/apollo/open_api/operation.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/apis/apollo/structure/query_helpers.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::apollo {

namespace {
namespace release_api {

namespace rp = pb::apollo::releasing;
using domain = model::apollo_releases_domain;
using common::json_kind;

template <class Then>
step find(const call& in, rp::Read what, Then then) {
  *what.mutable_place() = in.place;
  return lookup<domain>(what, std::move(then));
}

void set_page(rp::Read::Page& to, call::window from) {
  to.set_page(from.page);
  to.set_size(from.size);
}

rp::Change change_of(call& in, std::string_view named_author = {}) {
  rp::Change out;
  *out.mutable_by() = in.author(named_author);
  *out.mutable_place() = in.place;
  out.set_branch(in.path("branchName"));
  return out;
}

/// Parses the body of a release request.
std::pair<rp::Change, rp::Note> release_of(call& in) {
  const auto& body = in.body();
  in.require(body.is(json_kind::object), "release payload can not be empty");
  rp::Note note;
  note.set_title(in.text(body, "releaseTitle"));
  note.set_comment(in.text(body, "releaseComment"));
  note.set_is_emergency(in.flag(body, "isEmergencyPublish"));
  note.set_is_by_person(!in.is_by_consumer());
  const auto by = in.text(body, "releasedBy");
  in.require(in.can_name_author(by) && !common::blank(note.title()),
             "Params(releaseTitle and releasedBy) can not be empty");
  return {change_of(in, by), std::move(note)};
}

step propose_release(const rp::Change& what) {
  return propose<domain>(what, [](call&, const rp::Changed& done) {
    return ok(view_of(done.release()));
  });
}

step publish(call& in) {
  auto [what, note] = release_of(in);
  *what.mutable_publish()->mutable_note() = std::move(note);
  return propose_release(what);
}

step publish_without_keys(call& in) {
  auto [what, note] = release_of(in);
  *what.mutable_publish()->mutable_note() = std::move(note);
  in.require(!in.body()["grayDelKeys"].is(json_kind::null),
             "Params(grayDelKeys) can not be null");
  for (auto& key : in.texts(in.body(), "grayDelKeys"))
    what.mutable_publish()->add_deleted_keys(std::move(key));
  return propose_release(what);
}

step merge(call& in) {
  auto [what, note] = release_of(in);
  *what.mutable_merge()->mutable_note() = std::move(note);
  what.mutable_merge()->set_keeps_branch(!in.flag("deleteBranch", true));
  return propose_release(what);
}

step show_latest(call& in) {
  rp::Read what;
  what.mutable_active()->set_size(1);
  return find(in, what, [](call&, const rp::Found& found) {
    return found.releases().empty() ? ok() : ok(view_of(found.releases(0)));
  });
}

step list_active(call& in) {
  rp::Read what;
  set_page(*what.mutable_active(), in.paging(5));
  return find(in, what, [](call&, const rp::Found& found) {
    return ok(views_of(found.releases()));
  });
}

/// Continues with those releases if all exist and the caller may read them.
template <class Then>
step with_releases(const call& in, const std::vector<std::uint64_t>& ids,
                   Then then) {
  rp::Read what;
  what.mutable_by_id()->mutable_ids()->Add(ids.begin(), ids.end());
  return find(
      in, what,
      [ids, go_on = std::move(then)](call& same,
                                     const rp::Found& found) -> step {
        for (const auto& owner : found.owners())
          same.need(right_to_read_releases(same), owner);
        if (const auto count = static_cast<std::size_t>(found.releases_size());
            count < ids.size())
          return fail(errc::not_found, "release not found for releaseId:"
                                           + std::to_string(ids[count]));
        return go_on(found);
      });
}

step show_release(call& in) {
  return with_releases(in, {in.id("releaseId")}, [](const rp::Found& found) {
    return ok(view_of(found.releases(0)));
  });
}

json::array changes_between(const ap::Release& from, const ap::Release& to) {
  struct both {
    const std::string* was = nullptr;
    const std::string* is = nullptr;
  };
  std::map<std::string_view, both> by_key;
  for (const auto& one : from.values())
    by_key[one.key()].was = &one.value();
  for (const auto& one : to.values())
    by_key[one.key()].is = &one.value();
  json::array out;
  for (const auto& [key, values] : by_key) {
    const auto [was, is] = values;
    if (was != nullptr && is != nullptr && *was == *is)
      continue;
    const auto* type = was == nullptr  ? "ADDED"
                       : is == nullptr ? "DELETED"
                                       : "MODIFIED";
    json::object change{{"changeType", type},
                        {"key", key},
                        {"oldValue", was != nullptr ? *was : ""}};
    if (is != nullptr)
      change["newValue"] = *is;
    out.push_back(std::move(change));
  }
  return out;
}

/// The ID 0 means no release.
step compare(call& in) {
  std::vector<std::uint64_t> ids;
  const auto take = [&](const char* name) {
    const auto id = in.number(name, -1);
    in.require(id >= 0, std::string(name) + " is required: an id, or 0");
    if (id > 0)
      ids.push_back(static_cast<std::uint64_t>(id));
    return id > 0;
  };
  const bool has_base = take("baseReleaseId");
  const bool has_other = take("toCompareReleaseId");
  if (ids.empty())
    in.need_nothing();
  return with_releases(in, ids, [has_base, has_other](const rp::Found& found) {
    const auto& none = ap::Release::default_instance();
    const auto& all = found.releases();
    return ok(json::object{
        {"changes", changes_between(has_base ? *all.begin() : none,
                                    has_other ? *all.rbegin() : none)}});
  });
}

step roll_back(call& in) {
  auto what = change_of(in);
  auto& how = *what.mutable_rollback();
  how.set_release(in.id("releaseId"));
  if (const auto to = in.number("toReleaseId", -1); to >= 0)
    how.set_to(static_cast<std::uint64_t>(to));
  rp::Read which;
  which.mutable_by_id()->add_ids(how.release());
  return find(in, which, [what](call& same, const rp::Found& found) -> step {
    if (found.releases().empty())
      return fail(errc::invalid_argument, "release not found");
    same.place = found.owners(0);
    same.need(right::release);
    auto placed = what;
    *placed.mutable_place() = found.releases(0).place();
    return propose<domain>(placed);
  });
}

json::object history_view(const ap::History& line, const rp::Found& found) {
  const auto& place = found.main().place();
  const auto& by = line.stamps().created_by();
  const auto when = date_text(line.stamps().created_ms());
  boost::system::error_code unreadable;
  auto context = json::parse(line.context(), unreadable);
  json::object out{{"id", line.id()},
                   {"appId", place.app()},
                   {"clusterName", place.cluster()},
                   {"namespaceName", place.name()},
                   {"branchName", line.branch()},
                   {"operator", by},
                   {"operatorDisplayName", by},
                   {"releaseId", line.release()},
                   {"previousReleaseId", line.previous_release()},
                   {"operation", static_cast<int>(line.operation())},
                   {"releaseTime", when},
                   {"releaseTimeFormatted", when.substr(0, 10)},
                   {"releaseTitle", "no release information"},
                   {"isReleaseAbandoned", false}};
  out["operationContext"] = unreadable ? json::object{} : std::move(context);
  const auto release =
      std::ranges::find(found.releases(), line.release(), &ap::Release::id);
  if (release == found.releases().end())
    return out;
  out["releaseTitle"] = release->title();
  out["releaseComment"] = release->comment();
  out["isReleaseAbandoned"] = release->is_abandoned();
  auto& values = out["configuration"].emplace_array();
  for (const auto& one : release->values())
    values.push_back(json::object{{"firstEntity", one.key()},
                                  {"secondEntity", one.value()}});
  return out;
}

step list_history(call& in) {
  rp::Read what;
  set_page(*what.mutable_history(), in.paging(10));
  return find(in, what, [](call&, const rp::Found& found) {
    json::array out;
    for (const auto& line : found.history())
      out.push_back(history_view(line, found));
    return ok(out);
  });
}

rp::Read branch_in(const call& in) {
  rp::Read what;
  what.set_branch(in.path("branchName"));
  return what;
}

step show_branch(call& in) {
  return find(in, branch_in(in),
              [](call& same, const rp::Found& found) -> step {
                if (!found.has_branch())
                  return ok();
                return structure::show_namespace(same, found.branch().place());
              });
}

void need_to_make_branch(call& in) {
  in.need(in.is_by_consumer() ? right::create_namespace : right::modify);
}

step make_branch(call& in) {
  auto what = change_of(in);
  what.mutable_make_branch();
  return propose<domain>(what, [](call&, const rp::Changed& done) {
    // Apollo does not use the definition for this response.
    auto out = view_of(done.branch(), {});
    out.erase("format");
    return ok(out);
  });
}

void need_to_drop_branch(call& in) {
  if (!in.who.may(right::release, in.place))
    in.need(right::modify);
}

rp::Change branch_removal(call& in) {
  const bool may_release = in.who.may(right::release, in.place);
  auto what = change_of(in);
  what.mutable_drop_branch()->set_only_unreleased(!may_release);
  return what;
}

step drop_branch(call& in) {
  return propose<domain>(branch_removal(in));
}

step show_rules(call& in) {
  return find(in, branch_in(in), [](call&, const rp::Found& found) {
    const auto& branch = found.branch();
    if (!branch.has_rule_stamps())
      return ok();
    return ok(json::object{{"appId", branch.place().app()},
                           {"clusterName", branch.parent_cluster()},
                           {"namespaceName", branch.place().name()},
                           {"branchName", branch.place().cluster()},
                           {"ruleItems", views_of(branch.rules())}});
  });
}

/// Whitespace around an address or a label would keep it from ever matching.
void add_trimmed(google::protobuf::RepeatedPtrField<std::string>& to,
                 const std::vector<std::string>& texts) {
  for (const auto& text : texts)
    if (!common::blank(text))
      to.Add(std::string(common::trim(text)));
}

void need_to_set_rules(call& in) {
  if (in.who.is != api_caller::kind::user
      || !in.who.may(right::release, in.place))
    in.need(right::modify);
}

step set_rules(call& in) {
  in.require(in.body().is(json_kind::object),
             "gray release rule payload can not be empty");
  auto what = change_of(in);
  auto& rules = *what.mutable_set_rules();
  const auto& list = in.body()["ruleItems"];
  // A misspelled field name must not remove all rules.
  in.require(list.is(json_kind::array),
             "ruleItems must be a list; an empty list removes all rules");
  for (const auto& item : list.items()) {
    auto& rule = *rules.add_rules();
    rule.set_client_app(in.trimmed(item, "clientAppId"));
    add_trimmed(*rule.mutable_ips(), in.texts(item, "clientIpList"));
    add_trimmed(*rule.mutable_labels(), in.texts(item, "clientLabelList"));
  }
  return propose<domain>(what);
}

// Batata's `/gray` routes address the namespace's one branch without its name.

json::object gray_view(const ap::Namespace& branch, const char* status) {
  json::array rules;
  for (const auto& rule : branch.rules()) {
    for (const auto& ip : rule.ips())
      rules.push_back(json::object{{"ruleType", "ip"}, {"value", ip}});
    for (const auto& label : rule.labels())
      rules.push_back(json::object{{"ruleType", "label"}, {"value", label}});
  }
  const auto& place = branch.place();
  return {{"name", place.name() + "-gray-" + place.cluster()},
          {"appId", place.app()},
          {"clusterName", branch.parent_cluster()},
          {"namespaceName", place.name()},
          {"branchName", place.cluster()},
          {"rules", std::move(rules)},
          {"releaseStatus", status}};
}

/// Continues with `then(branch)`, or responds with 404.
template <class Then>
step with_branch(const call& in, Then then) {
  rp::Read what;
  what.set_branch("");
  return find(
      in, what,
      [go_on = std::move(then)](call& same, const rp::Found& found) -> step {
        if (!found.has_branch())
          return fail(errc::not_found,
                      "no gray release for "
                          + model::apollo::in_words(same.place));
        return go_on(found.branch());
      });
}

rp::Change::SetRules gray_rules_in(call& in) {
  rp::Change::SetRules out;
  const auto& list = in.body()["rules"];
  in.require(list.is(json_kind::array),
             "rules must be a list of objects with ruleType and value");
  if (list.items().empty())
    return out;
  auto& rule = *out.add_rules();
  rule.set_client_app(in.place.app());
  for (const auto& item : list.items()) {
    const auto type = in.text(item, "ruleType");
    const auto values = split_comma_list(in.text(item, "value"));
    in.require(type == "ip" || type == "label",
               "ruleType '" + type
                   + "' is not supported; select clients by ip or label");
    in.require(!values.empty(), "each of rules needs a value");
    add_trimmed(type == "ip" ? *rule.mutable_ips() : *rule.mutable_labels(),
                values);
  }
  return out;
}

step set_first_rules(rp::Change rules, ap::Namespace branch) {
  rules.set_branch(branch.place().cluster());
  *branch.mutable_rules() = rules.set_rules().rules();
  return propose<domain>(rules, [branch](call&, const rp::Changed&) {
    auto out = ok(gray_view(branch, "active"));
    out.status = 201;
    return out;
  });
}

void need_to_create_gray(call& in) {
  need_to_make_branch(in);
  in.need(right::modify);
}

step create_gray(call& in) {
  const auto author = in.text(in.body(), "createdBy");
  auto make = change_of(in, author);
  make.mutable_make_branch();
  auto rules = change_of(in, author);
  *rules.mutable_set_rules() = gray_rules_in(in);
  // Checked first, so that invalid rules leave no branch behind. The stand-in
  // is longer than a generated branch name.
  rules.set_branch(std::string(64, '-'));
  if (auto valid = domain::check(rules); !valid)
    in.refuse(std::move(valid.error()));
  rp::Read current;
  current.set_branch("");
  return find(
      in, current, [make, rules](call&, const rp::Found& found) -> step {
        if (found.has_branch())
          return fail(errc::invalid_argument,
                      "the namespace already has the gray release "
                          + found.branch().place().cluster()
                          + "; merge or delete it first");
        return propose<domain>(make, [rules](call&, const rp::Changed& done) {
          return set_first_rules(rules, done.branch());
        });
      });
}

step show_gray(call& in) {
  return with_branch(in, [](const ap::Namespace& branch) {
    return ok(gray_view(branch, "active"));
  });
}

step end_gray(const call& in, const rp::Change& what) {
  return with_branch(in, [what](const ap::Namespace& branch) {
    auto named = what;
    named.set_branch(branch.place().cluster());
    const auto body = what.has_merge() ? gray_view(branch, "merged")
                                       : json::object{{"success", true}};
    return propose<domain>(
        named, [body](call&, const rp::Changed&) { return ok(body); });
  });
}

step merge_gray(call& in) {
  auto what = change_of(in);
  auto& note = *what.mutable_merge()->mutable_note();
  note.set_title("Merge gray release");
  note.set_is_by_person(!in.is_by_consumer());
  return end_gray(in, what);
}

step abandon_gray(call& in) {
  return end_gray(in, branch_removal(in));
}

#define BRANCH APOLLO_NAMESPACE "/branches/{branchName}"
#define RELEASES APOLLO_V1 "/envs/{env}/releases"
using enum http::method;

constexpr common::route rows[] = {
    row<conditional<publish>, right::release>(post,
                                              APOLLO_NAMESPACE "/releases"),
    row<show_latest, need_to_read_releases>(get, APOLLO_NAMESPACE
                                            "/releases/latest"),
    row<list_active, need_to_read_releases>(get, APOLLO_NAMESPACE
                                            "/releases/active"),
    row<list_history, need_to_read_releases>(get, APOLLO_APP_NAMESPACE
                                             "/releases/histories"),
    row<compare, in_operation>(get, RELEASES "/comparison"),
    row<show_release, in_operation>(get, RELEASES "/{releaseId}"),
    row<roll_back, in_operation>(put, RELEASES "/{releaseId}/rollback"),
    row<show_branch, right::read>(get, APOLLO_NAMESPACE "/branches"),
    row<make_branch, need_to_make_branch>(post, APOLLO_NAMESPACE "/branches"),
    row<conditional<drop_branch>, need_to_drop_branch>(del, BRANCH),
    row<conditional<merge>, right::release>(post, BRANCH),
    row<conditional<merge>, right::release>(post, BRANCH "/merge"),
    row<conditional<publish>, right::release>(post, BRANCH "/releases"),
    row<conditional<publish_without_keys>, right::release>(
        post, BRANCH "/gray-del-releases"),
    row<show_rules, right::read>(get, BRANCH "/rules"),
    row<conditional<set_rules>, need_to_set_rules>(put, BRANCH "/rules"),
    row<show_gray, right::read>(get, APOLLO_NAMESPACE "/gray"),
    row<create_gray, need_to_create_gray>(post, APOLLO_NAMESPACE "/gray"),
    row<abandon_gray, need_to_drop_branch>(del, APOLLO_NAMESPACE "/gray"),
    row<merge_gray, right::release>(put, APOLLO_NAMESPACE "/gray/merge"),
};

} // namespace release_api
} // namespace

std::span<const common::route> release_routes() {
  return release_api::rows;
}

} // namespace muster::apollo
