#include "tools/musterctl/conflux/plan.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "tools/musterctl/conflux/preconditions.hpp"
#include "tools/musterctl/io/text_diff.hpp"

namespace muster::ctl::conflux {

namespace {

/// Encrypted versions have no hash. At most this many are read to find a
/// content.
constexpr int opened_max = 20;

command_options name_of(const desired_config& config) {
  command_options out;
  out.tenant = config.tenant;
  out.app = config.app;
  out.env = config.env;
  out.name = config.name;
  return out;
}

/// Returns the same text for label sets that match the same clients.
std::string labels_text(const json::value& labels) {
  std::map<std::string, std::string> sorted;
  if (labels.is_object())
    for (const auto& each : labels.get_object())
      sorted[ascii::lower(each.key())] = stringify(each.value());
  std::string out;
  for (const auto& [name, value] : sorted)
    out.append(out.empty() ? "" : ",").append(name).append("=").append(value);
  return out.empty() ? "default" : out;
}

/// Lists the rules in evaluation order.
std::string rules_text(json::array rules) {
  std::stable_sort(rules.begin(), rules.end(),
                   [](const json::value& a, const json::value& b) {
                     return integer_at(a, "priority")
                            > integer_at(b, "priority");
                   });
  std::string out;
  for (const auto& rule : rules)
    out += labels_text(value_at(rule, "labels")) + ", priority "
           + stringify(rule, "priority") + ": "
           + (integer_at(rule, "version_id") == 0
                  ? "a new version"
                  : "version " + stringify(rule, "version_id"))
           + '\n';
  return out;
}

json::array rules_of(const plan& what) {
  json::array out;
  for (std::size_t i = 0; i < what.versions.size(); ++i)
    out.push_back(json::object{{"labels", what.wanted->rules[i].labels},
                               {"version_id", what.versions[i]},
                               {"priority", what.wanted->rules[i].priority}});
  return out;
}

json::object content_given(const plan& what, const desired_rule& rule) {
  const auto& wanted = *what.wanted;
  json::object out{{"content", rule.content}, {"description", what.comment}};
  if (!wanted.format.empty())
    out["format"] = wanted.format;
  if (wanted.encrypts) {
    auto& how = out["encryption"].emplace_object();
    how["enabled"] = *wanted.encrypts;
    if (!wanted.kek.empty())
      how["kek_id"] = wanted.kek;
  }
  return out;
}

json::object with_settings(json::object given, const plan& what) {
  for (const auto& each : what.settings)
    given[each.key()] = each.value();
  return given;
}

/// The node stores a key's name with the prefix of its source.
bool is_same_kek(const std::string& stored, const std::string& wanted) {
  return stored == wanted || stored == "file:" + wanted
         || stored == "kms:" + wanted;
}

/// The versions of a config; each content is read once at most.
class history {
public:
  history(const client& api_client, const json::value& config)
      : api_client_(api_client) {
    if (config.is_null())
      return;
    path_ = path_by_id(config) + "/versions";
    newest_ = items_at(api_client.get(path_ + "?limit=200"), "versions");
  }

  const json::value& whole(std::int64_t id) {
    auto& known = read_[id];
    if (known.is_null())
      known = api_client_.get(path_ + '/' + std::to_string(id));
    return known;
  }

  /// Finds a version with this content, or returns 0. Prefers `released`, so
  /// that nothing changes, and then the newest match, so that an interrupted
  /// run or a proposal does not create duplicates.
  std::int64_t find(const plan& what, const std::string& content,
                    std::int64_t released) {
    const auto& wanted = *what.wanted;
    const auto hash = accounts::sha256_hex(content);
    int opened = 0;
    const auto fits = [&](const json::value& one, std::optional<bool> sealed) {
      const bool is_sealed = value_at(one, "is_encrypted") == true;
      if (is_sealed != sealed.value_or(is_sealed)
          || (!wanted.kek.empty()
              && !is_same_kek(stringify(one, "kek_id"), wanted.kek))
          || (!wanted.format.empty()
              && stringify(one, "format") != wanted.format)
          || std::cmp_not_equal(integer_at(one, "size"), content.size()))
        return false;
      return is_sealed
                 ? ++opened <= opened_max
                       && content_of(whole(integer_at(one, "id"))) == content
                 : stringify(one, "content_hash") == hash;
    };
    if (released != 0 && fits(about(released), wanted.encrypts))
      return released;
    for (const auto& one : newest_)
      if (fits(one, wanted.encrypts.value_or(
                        value_at(what.there, "is_encrypted") == true)))
        return integer_at(one, "id");
    return 0;
  }

  const json::value& about(std::int64_t id) {
    for (const auto& one : newest_)
      if (integer_at(one, "id") == id)
        return one;
    return whole(id);
  }

private:
  const client& api_client_;
  std::string path_;
  json::array newest_;
  std::map<std::int64_t, json::value> read_;
};

/// Returns the version of the node's rule with these labels, or 0.
std::int64_t released_for(const json::value& config,
                          const json::value& labels) {
  for (const auto& rule : items_at(config, "releases"))
    if (labels_text(value_at(rule, "labels")) == labels_text(labels))
      return integer_at(rule, "version_id");
  return 0;
}

void add_diff(plan& to, const std::string& part, std::string before,
              std::string after) {
  const auto name = to.wanted->path() + " (" + part + ')';
  to.diff += unified_diff({"node/" + name, std::move(before)},
                          {"folder/" + name, std::move(after)});
}

void compare_settings(plan& to) {
  const auto& wanted = *to.wanted;
  if (const auto schema = stringify(to.there, "schema");
      schema != wanted.schema) {
    to.settings["schema"] =
        wanted.schema.empty() ? json::value() : json::string(wanted.schema);
    add_diff(to, "schema", schema, wanted.schema);
  }
  const auto compare = [&to](const char* name, const json::value& value) {
    const auto text = [](const json::value& of) {
      return of.is_null() ? "" : to_yaml(of);
    };
    if (value_at(to.there, name) == value)
      return;
    to.settings[name] = value;
    add_diff(to, name, text(value_at(to.there, name)), text(value));
  };
  compare("retention_policy", wanted.retention);
  if (!wanted.approval.is_null())
    compare("approval_settings", wanted.approval);
}

/// Shows the options that call for another version even of the same content.
void compare_storage(plan& to, const desired_rule& rule,
                     const json::value& before) {
  const auto& wanted = *to.wanted;
  const auto add = [&](const char* option, const std::string& old_value,
                       const std::string& new_value) {
    add_diff(to, labels_text(rule.labels) + ", " + option, old_value + '\n',
             new_value + '\n');
  };
  if (!wanted.format.empty())
    add("format", stringify(before, "format"), wanted.format);
  const auto encrypts =
      wanted.encrypts.value_or(value_at(to.there, "is_encrypted") == true);
  add("encrypted", stringify(before, "is_encrypted"),
      encrypts ? "true" : "false");
  if (const auto kek = stringify(before, "kek_id");
      !wanted.kek.empty() && !is_same_kek(kek, wanted.kek))
    add("kek_id", kek, wanted.kek);
}

/// A new rule is compared with the default release, which its clients got so
/// far.
void compare_content(plan& to, history& known, const desired_rule& rule,
                     std::int64_t released) {
  if (released == 0)
    released = released_for(to.there, nullptr);
  const auto before = released == 0 ? json::value() : known.whole(released);
  if (released != 0)
    compare_storage(to, rule, before);
  auto text = content_of(before);
  if (text == rule.content)
    return;
  if (to.wanted->encrypts == true || value_at(before, "is_encrypted") == true
      || value_at(to.there, "is_encrypted") == true)
    return add_diff(to, labels_text(rule.labels),
                    released == 0 ? "" : "(encrypted)\n",
                    "(encrypted: the content of " + rule.file + ")\n");
  auto wanted = rule.content;
  if (to.policy)
    to.policy->mask(text, wanted, stringify(before, "format"));
  add_diff(to, labels_text(rule.labels), std::move(text), std::move(wanted));
}

/// Ignores proposals based on another revision, because they can only fail. A
/// rejection or a rollback stands until the files or the message change;
/// otherwise a CI job would propose again on every run.
json::value proposal_for(const client& api_client, const plan& what) {
  const auto rules = rules_text(rules_of(what));
  json::value rejected;
  for (const auto& one : api_client.all(
           "/api/v1/proposals?tenant=" + percent_encode(what.wanted->tenant)
               + "&config_id=" + stringify(what.there, "id"),
           "proposals")) {
    const auto& asked = value_at(one, "proposed_changes");
    if (integer_at(one, "base_revision") != integer_at(what.there, "revision")
        || rules_text(items_at(asked, "releases")) != rules
        || (!what.needs_approval()
            && value_at(one, "required_by_policy") != true))
      continue;
    const auto status = stringify(one, "status");
    if (status == "PENDING" || status == "APPROVED")
      return one;
    if ((status == "REJECTED" || value_at(one, "rolled_back") == true)
        && stringify(asked, "comment") == what.comment)
      rejected = one;
  }
  return rejected;
}

/// Returns the version's ID, and makes the next write expect that version.
std::int64_t add_version(const client& api_client, plan& change,
                         const desired_rule& rule) {
  const auto added =
      send_if_unchanged(api_client, change.there, "POST", "/versions",
                        content_given(change, rule));
  auto& config = change.there.as_object();
  config["etag"] = value_at(added, "etag");
  config["latest_version_id"] = value_at(added, "version_id");
  return integer_at(added, "version_id");
}

} // namespace

bool plan::needs_approval() const {
  const auto* changed = settings.if_contains("approval_settings");
  const auto& approval =
      changed != nullptr ? *changed : value_at(there, "approval_settings");
  return value_at(approval, "required") == true;
}

plan make_plan(const client& api_client, const desired_config& requested,
               const std::string& message,
               std::optional<gitops::protected_config> policy) {
  plan out;
  out.policy = std::move(policy);
  out.wanted = &requested;
  out.comment = message.empty() ? requested.description : message;
  out.there = api_client.find(path_by_name(name_of(requested)));
  history known(api_client, out.there);
  for (const auto& rule : requested.rules) {
    const auto released = released_for(out.there, rule.labels);
    out.versions.push_back(known.find(out, rule.content, released));
    if (released == 0 || out.versions.back() != released)
      compare_content(out, known, rule, released);
  }
  const auto before = rules_text(items_at(out.there, "releases"));
  const auto after = rules_text(rules_of(out));
  out.rules_differ = before != after;
  add_diff(out, "rules", before, after);
  compare_settings(out);
  if (out.rules_differ && std::ranges::count(out.versions, 0) == 0)
    out.proposal = proposal_for(api_client, out);
  return out;
}

std::optional<gitops::protected_config::request>
first_request(const plan& plan) {
  using request = gitops::protected_config::request;
  const auto& wanted = *plan.wanted;
  if (!plan.policy || !plan.policy->needs_request())
    return std::nullopt;
  if (plan.there.is_null() && wanted.encrypts == true)
    refuse("a change request cannot create an encrypted config; create it with "
           "a content that has no secret first");
  if (plan.there.is_null())
    return request{"PUBLISH", wanted.rules.back().content, wanted.format,
                   plan.comment};
  if (plan.settings.contains("schema"))
    return request{"SET_SCHEMA", wanted.schema, {}, plan.comment};
  return std::nullopt;
}

/// Also validates existing versions, because they must match the new schema.
void validate(const client& api_client, const plan& plan) {
  for (const auto& rule : plan.wanted->rules)
    try {
      auto given = with_settings(content_given(plan, rule), plan);
      given["validate_only"] = true;
      api_client.send("PUT", path_to_put(name_of(*plan.wanted)), given);
    } catch (stop& refusal) {
      if (rule.file != plan.wanted->path())
        refusal.why.message.insert(0, rule.file + ": ");
      throw;
    }
}

void follow(const client& api_client, plan& plan) {
  const auto& wanted = *plan.wanted;
  std::map<std::string_view, std::int64_t> made; // by content
  if (plan.there.is_null()) {
    auto given = with_settings(content_given(plan, wanted.rules.back()), plan);
    given["namespace"] = json::object{
        {"tenant", wanted.tenant}, {"app", wanted.app}, {"env", wanted.env}};
    given["name"] = wanted.name;
    plan.there = api_client.send("POST", "/api/v1/mgt/configs", given);
    if (wanted.rules.size() == 1)
      return;
    made[wanted.rules.back().content] = integer_at(plan.there, "version_id");
  } else if (!plan.settings.empty()) {
    const auto revision = value_at(plan.there, "revision");
    plan.there =
        send_if_unchanged(api_client, plan.there, "PUT", "", plan.settings);
    plan.there.as_object()["revision"] = revision;
  }
  if (!plan.changes_rules())
    return;
  for (std::size_t i = 0; i < wanted.rules.size(); ++i) {
    if (plan.versions[i] != 0)
      continue;
    auto& id = made[wanted.rules[i].content];
    if (id == 0)
      id = add_version(api_client, plan, wanted.rules[i]);
    plan.versions[i] = id;
  }
  // `if_revision` protects a release that was made since the plan was built.
  const auto answer = send_if_unchanged(
      api_client, plan.there, "PUT", "/releases",
      json::object{{"releases", rules_of(plan)},
                   {"comment", plan.comment},
                   {"if_revision", value_at(plan.there, "revision")}});
  if (const auto& id = value_at(answer, "proposal_id"); !id.is_null())
    plan.proposal = json::object{
        {"id", id}, {"status", value_at(answer, "approval_status")}};
}

} // namespace muster::ctl::conflux
