#include "actors/core/model/policy/rules.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/core/access/pattern.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/config/environments.hpp"
#include "actors/core/config/type_of_name.hpp"
#include "actors/core/rollout/plan.hpp"

namespace muster::model::policies {

namespace {
namespace policy_rules {

using namespace std::string_view_literals;

constexpr std::size_t name_bytes_max = 256;
constexpr std::size_t pattern_bytes_max = 512;
constexpr std::string_view violation_start = "the policy of ";
constexpr std::array checked_formats{"json"sv, "yaml"sv, "toml"sv,
                                     "xml"sv,  "ini"sv,  "properties"sv};

wire::Scope make_scope(wire::Scope::Api api, std::string_view name) {
  wire::Scope out;
  out.set_api(api);
  out.set_name(to_utf8(name));
  return out;
}

std::unexpected<error> invalid(std::string message) {
  return fail(errc::invalid_argument, std::move(message));
}

bool is_plain(std::string_view text, std::size_t bytes_max) {
  return !text.empty() && text.size() <= bytes_max && is_utf8(text)
         && std::ranges::none_of(text, [](char c) {
              return static_cast<unsigned char>(c) < 0x20 || c == 0x7F;
            });
}

bool has_syntax(std::string_view format) {
  return std::ranges::count(checked_formats, format) != 0;
}

/// Returns an empty text for a type without a syntax.
std::string format_of_type(std::string_view type) {
  const auto name = ascii::lower(type);
  if (name == "yml")
    return "yaml";
  return has_syntax(name) ? name : std::string();
}

result<void> check_pattern(const std::string& pattern) {
  if (!is_plain(pattern, pattern_bytes_max))
    return invalid("a pattern must have 1 to 512 bytes of printable text");
  // These would match no name, and so silently protect nothing.
  if (pattern.find_first_of("?[]{}\\ ") != std::string::npos
      || pattern.starts_with('/') || pattern.ends_with('/'))
    return invalid("invalid pattern \"" + pattern
                   + "\": use a name or a path, in which only * is special");
  return {};
}

result<void> check_source(const wire::Scope& scope, const std::string& name) {
  if (scope.api() == wire::Scope::CONFLUX)
    return invalid("a Conflux tenant has no copies, so it trusts no source");
  if (scope.api() == wire::Scope::APOLLO)
    return name == "nacos"
               ? result<void>{}
               : invalid("an Apollo application can trust only nacos");
  if (name != "apollo" && name != "conflux" && name != "kubernetes")
    return invalid("a namespace can trust only apollo, conflux and kubernetes");
  return {};
}

result<void> check_approval(const wire::Policy::Approval& rule) {
  if (!is_plain(rule.role(), name_bytes_max))
    return invalid("the approvers' role must have 1 to 256 bytes of printable "
                   "text");
  if (rule.count() == 0 || rule.count() > approvals_max)
    return invalid("a policy can require 1 to 10 approvals");
  return {};
}

/// A pattern without a slash is compared with the last part of the path.
bool matches(const wire::Policy& policy, std::string pattern,
             const served_config& config) {
  auto name = pattern.contains('/')
                  ? config.path
                  : config.path.substr(config.path.rfind('/') + 1);
  if (policy.stamp().scope().api() == wire::Scope::APOLLO) {
    pattern = ascii::lower(pattern);
    name = ascii::lower(name);
  }
  const auto glob = access::pattern::glob(pattern);
  // Apollo's clients name such a namespace with or without the suffix.
  return glob.matches(name)
         || (config.is_key_values && glob.matches(name + ".properties"));
}

/// Returns the format that no request can change, if there is one.
std::optional<std::string> fixed_format(const wire::Policy& policy,
                                        const served_config& config) {
  for (const auto& rule : policy.formats())
    if (matches(policy, rule.pattern(), config))
      return format_of_type(rule.format());
  auto named = format_of_type(muster::config::type_of_name(config.path));
  return named.empty() ? std::nullopt : std::optional(std::move(named));
}

/// Sets the format and the schemas, or else the problem. Returns false if
/// clients get nothing new.
bool choose_checks(const wire::Policy& policy, const served_config& config,
                   wire::Document& out) {
  const auto fixed = fixed_format(policy, config);
  const auto requested = format_of_type(config.type);
  // The source of a copy decides on its type.
  const auto stored = format_of_type(config.stored_type);
  const bool keeps_stored = !stored.empty() && config.source.empty();
  if (config.is_unchanged && (fixed || stored == requested))
    return false;
  out.set_format(fixed.value_or(keeps_stored ? stored : requested));
  for (const auto& rule : policy.schemas())
    if (matches(policy, rule.pattern(), config))
      *out.add_schemas() = rule;
  if (config.is_key_values)
    out.set_format(out.schemas().empty() ? "" : "json");

  const auto& trusted = policy.trusted_sources();
  if (!config.source.empty() && std::ranges::count(trusted, config.source) == 0)
    out.set_problem("it is a copy from " + config.source
                    + ", which the policy does not trust; set the policy with "
                      "--trust "
                    + config.source);
  else if (!policy.masks().empty() && config.content.contains(mask_placeholder))
    out.set_problem("it is a masked view, which lacks the secrets; reveal "
                    "the config, and edit that text");
  else if (!fixed && keeps_stored && config.sets_type && requested != stored)
    out.set_problem("its type is " + stored
                    + " and cannot change; publish it with that type");
  else if (config.is_encrypted && !out.schemas().empty())
    out.set_problem("it is encrypted, so its schema cannot be checked; exempt "
                    "it with --exempt");
  else if (out.format().empty() && !out.schemas().empty())
    out.set_problem("a schema applies, but it is plain text; name another "
                    "format with --format, or exempt it with --exempt");
  return true;
}

} // namespace policy_rules
} // namespace

std::string scope_key(const wire::Scope& scope) {
  const auto api = static_cast<std::uint64_t>(scope.api());
  return scope.api() == wire::Scope::APOLLO
             ? key_codec::encode(api, ascii::lower(scope.name()),
                                 ascii::lower(scope.env()))
             : key_codec::encode(api, scope.name(), scope.env());
}

wire::Scope nacos_scope(std::string_view space) {
  return policy_rules::make_scope(wire::Scope::NACOS, space);
}

wire::Scope apollo_scope(std::string_view env, std::string_view app) {
  auto out = policy_rules::make_scope(wire::Scope::APOLLO, app);
  out.set_env(to_utf8(env));
  return out;
}

wire::Scope conflux_scope(std::string_view tenant) {
  return policy_rules::make_scope(wire::Scope::CONFLUX, tenant);
}

wire::Scope cluster_scope() {
  return policy_rules::make_scope(wire::Scope::CLUSTER, {});
}

bool is_distributed(const wire::Scope& scope) {
  return scope.api() == wire::Scope::NACOS
         || scope.api() == wire::Scope::CLUSTER;
}

result<wire::Scope> scope_named(std::string_view api, std::string_view name) {
  auto kind = wire::Scope::NACOS;
  if (!wire::Scope::Api_Parse(ascii::upper(api), &kind)
      || kind == wire::Scope::CLUSTER)
    return policy_rules::invalid("api must be nacos, apollo or conflux");
  auto out = policy_rules::make_scope(kind, name);
  if (kind == wire::Scope::APOLLO) {
    const auto slash = name.find('/');
    if (slash == std::string_view::npos)
      return policy_rules::invalid("name the application as ENV/APP");
    out = apollo_scope(muster::config::env_named(name.substr(0, slash)),
                       name.substr(slash + 1));
  }
  MUSTER_TRY(check_scope(out));
  return out;
}

std::string api_name(const wire::Scope& scope) {
  return ascii::lower(wire::Scope::Api_Name(scope.api()));
}

std::string scope_name(const wire::Scope& scope) {
  return scope.env().empty() ? scope.name() : scope.env() + '/' + scope.name();
}

std::string scope_in_words(const wire::Scope& scope) {
  if (scope.api() == wire::Scope::APOLLO)
    return "the Apollo application " + scope.name() + " in " + scope.env();
  return (scope.api() == wire::Scope::NACOS ? "the namespace "
                                            : "the Conflux tenant ")
         + scope.name();
}

std::string scope_as_flag(const wire::Scope& scope) {
  if (scope.api() == wire::Scope::APOLLO)
    return "--apollo " + scope_name(scope);
  return (scope.api() == wire::Scope::NACOS ? "--namespace " : "--tenant ")
         + scope.name();
}

result<void> check_scope(const wire::Scope& scope) {
  using namespace policy_rules;
  const auto is_name = [](const std::string& text) {
    return is_plain(text, name_bytes_max)
           && text.find_first_of("*,/ ") == std::string::npos;
  };
  const bool has_env = scope.api() == wire::Scope::APOLLO;
  if (wire::Scope::Api_IsValid(scope.api()) && is_name(scope.name())
      && (has_env ? is_name(scope.env()) : scope.env().empty()))
    return {};
  return invalid("a policy covers exactly one namespace, tenant or Apollo "
                 "ENV/APP; a name has 1 to 256 bytes, and no space, comma, "
                 "slash or *");
}

result<void> check_policy(const wire::Policy& policy) {
  using namespace policy_rules;
  const auto& scope = policy.stamp().scope();
  MUSTER_TRY(check_scope(scope));
  if (policy.has_webhooks())
    return invalid("webhooks are not part of a policy");
  if (policy.has_approval())
    MUSTER_TRY(check_approval(policy.approval()));
  if (policy.has_rollout() && policy.rollout().stages().empty())
    return invalid("a policy's queries and services need stages");
  MUSTER_TRY(rollout::check_plan(policy.rollout()));
  if (policy.formats_size() + policy.schemas_size() + policy.exemptions_size()
              + policy.trusted_sources_size() + policy.masks_size()
          > rules_max
      || policy.ByteSizeLong() > policy_bytes_max)
    return invalid("a policy can have at most 100 rules and 1 MiB");
  for (const auto& rule : policy.formats()) {
    MUSTER_TRY(check_pattern(rule.pattern()));
    if (!has_syntax(rule.format()) && rule.format() != "text")
      return invalid("the format for " + rule.pattern()
                     + " must be json, yaml, toml, xml, ini, properties or "
                       "text");
  }
  for (const auto& rule : policy.schemas()) {
    MUSTER_TRY(check_pattern(rule.pattern()));
    if (!rule.name().empty() && !is_plain(rule.name(), name_bytes_max))
      return invalid("a schema's name must have at most 256 bytes of "
                     "printable text");
  }
  for (const auto& pattern : policy.exemptions())
    MUSTER_TRY(check_pattern(pattern));
  for (const auto& pattern : policy.masks())
    MUSTER_TRY(check_pattern(pattern));
  for (const auto& source : policy.trusted_sources())
    MUSTER_TRY(check_source(scope, source));
  return {};
}

bool is_exempt(const wire::Policy& policy, const served_config& config) {
  return std::ranges::any_of(policy.exemptions(), [&](const auto& pattern) {
    return policy_rules::matches(policy, pattern, config);
  });
}

void add_matching_patterns(const wire::Policy& policy,
                           const served_config& config,
                           std::set<std::string>& to) {
  const auto add = [&](const std::string& pattern) {
    if (policy_rules::matches(policy, pattern, config))
      to.insert(pattern);
  };
  for (const auto& rule : policy.formats())
    add(rule.pattern());
  for (const auto& rule : policy.schemas())
    add(rule.pattern());
  std::ranges::for_each(policy.exemptions(), add);
}

std::optional<wire::Document> judge_config(const wire::Policy& policy,
                                           served_config config) {
  wire::Document out;
  if (is_exempt(policy, config)
      || !policy_rules::choose_checks(policy, config, out))
    return std::nullopt;
  const auto& stamp = policy.stamp();
  *out.mutable_scope() = stamp.scope();
  out.set_config(to_utf8(config.path + config.variant));
  if (!out.problem().empty()) {
    out.clear_schemas();
    return out;
  }
  if (config.is_encrypted || out.format().empty())
    return std::nullopt;
  const auto rules =
      key_codec::encode(scope_key(stamp.scope()), stamp.revision(), config.path,
                        out.format(), std::uint64_t{config.content.size()});
  out.set_digest(plain_md5_hex(config.content) + plain_md5_hex(rules));
  out.set_content(std::move(config.content));
  out.set_has_masks(!policy.masks().empty());
  out.set_is_strict(policy.strict());
  out.set_is_key_values(config.is_key_values);
  return out;
}

bool keeps_stored_type(const state_reader& state, const config_key& name,
                       const std::string& stored, std::string_view requested) {
  using namespace policy_rules;
  if (format_of_type(stored).empty() || !format_of_type(requested).empty())
    return false;
  const auto policy =
      policy_table::get(state, scope_key(nacos_scope(name.space)));
  const served_config config{
      .path = name.group + '/' + name.data_id, .content = {}, .type = {}};
  return policy && !is_exempt(*policy, config)
         && !fixed_format(*policy, config);
}

error violation_of(const wire::Document& document, std::string_view problem) {
  return {errc::invalid_argument,
          std::string(policy_rules::violation_start)
              + scope_in_words(document.scope()) + " rejects "
              + document.config() + ": " + std::string(problem),
          error_reason::policy_violation};
}

bool is_violation_text(std::string_view text) {
  return text.starts_with(policy_rules::violation_start);
}

} // namespace muster::model::policies
