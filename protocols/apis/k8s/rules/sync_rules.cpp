#include "protocols/apis/k8s/rules/sync_rules.hpp"

#include <algorithm>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::k8s {

namespace {

constexpr std::string_view namespace_annotation = "muster.io/namespace";
constexpr std::string_view group_annotation = "muster.io/group";
constexpr std::size_t namespace_bytes_max = 64;
constexpr std::size_t group_bytes_max = 128;

bool matches(std::string_view pattern, std::string_view text) {
  return access::pattern::glob(pattern).matches(text);
}

std::string_view unless_pattern(std::string_view text,
                                std::string_view fallback) {
  return text.empty() || text.contains('*') ? fallback : text;
}

/// The first rule for `from` has the defaults, and any of them can permit what
/// the annotations ask for.
result<config_key> choose_target(std::vector<namespace_rule> rules,
                                 std::string_view setting,
                                 std::string_view from,
                                 const label_map& annotations) {
  std::erase_if(rules, [from](const namespace_rule& one) {
    return !matches(one.from, from);
  });
  if (rules.empty())
    rules.push_back({{}, std::string(from), {}});
  const auto& first = rules.front();
  auto space =
      name_from(annotations, namespace_annotation,
                unless_pattern(first.space, from), namespace_bytes_max, "-_");
  auto group =
      name_from(annotations, group_annotation,
                unless_pattern(first.group, default_group), group_bytes_max);
  MUSTER_TRY(space);
  MUSTER_TRY(group);
  if (std::ranges::none_of(rules, [&](const namespace_rule& one) {
        return matches(one.space, *space)
               && (one.group.empty() || matches(one.group, *group));
      }))
    return fail(errc::permission_denied,
                std::string(setting) + " does not let the namespace "
                    + std::string(from) + " use " + *space + '/' + *group);
  return config_key{std::move(*space), std::move(*group), {}};
}

} // namespace

std::vector<std::string_view> parts_of(std::string_view list,
                                       std::string_view separators) {
  std::vector<std::string_view> out;
  while (!list.empty()) {
    const auto end = std::min(list.find_first_of(separators), list.size());
    if (const auto part = common::trim(list.substr(0, end)); !part.empty())
      out.push_back(part);
    list.remove_prefix(std::min(end + 1, list.size()));
  }
  return out;
}

std::vector<namespace_rule> namespace_rules(std::string_view list) {
  std::vector<namespace_rule> out;
  for (auto rest : parts_of(list)) {
    const auto from = common::trim(take_until(rest, '='));
    const auto space = common::trim(take_until(rest, '/'));
    out.push_back({std::string(from), std::string(space.empty() ? from : space),
                   std::string(common::trim(rest))});
  }
  return out;
}

std::vector<export_rule> export_rules(std::string_view list,
                                      std::string_view default_target) {
  std::vector<export_rule> out;
  for (auto target : parts_of(list)) {
    auto name = common::trim(take_until(target, '='));
    const auto space =
        name.contains('/') ? take_until(name, '/') : public_namespace;
    const auto mark = name.find("@@");
    const bool has_group = mark != std::string_view::npos;
    out.push_back(
        {access::pattern::glob(space),
         access::pattern::glob(has_group ? name.substr(0, mark)
                                         : default_group),
         access::pattern::glob(has_group ? name.substr(mark + 2) : name),
         std::string(target.empty() ? default_target : common::trim(target))});
  }
  return out;
}

result<std::string> name_from(const label_map& annotations,
                              std::string_view key, std::string_view fallback,
                              std::size_t bytes_max,
                              std::string_view punctuation) {
  const auto given = common::trim(label_of(annotations, key));
  if (given.size() > bytes_max || !ascii::is_made_of(given, punctuation))
    return fail(errc::invalid_argument,
                "the annotation " + std::string(key) + " may have up to "
                    + std::to_string(bytes_max) + " letters, digits and "
                    + std::string(punctuation));
  return std::string(given.empty() ? fallback : given);
}

result<bool> flag_from(const label_map& annotations, std::string_view key,
                       bool fallback) {
  const auto given = ascii::lower(common::trim(label_of(annotations, key)));
  if (given.empty())
    return fallback;
  if (given == "true" || given == "t" || given == "1")
    return true;
  if (given == "false" || given == "f" || given == "0")
    return false;
  return fail(errc::invalid_argument,
              "the annotation " + std::string(key) + " must be true or false");
}

result<service_key> service_target(const sync_rules& rules,
                                   std::string_view from,
                                   const label_map& annotations) {
  const auto found = choose_target(rules.namespace_map,
                                   "k8s.sync.namespace-map", from, annotations);
  MUSTER_TRY(found);
  return service_key{found->space, found->group, {}};
}

result<config_key> config_target(const sync_rules& rules, std::string_view from,
                                 const label_map& annotations) {
  if (std::ranges::count(rules.config_namespaces, from, &namespace_rule::from)
      == 0)
    return fail(errc::permission_denied,
                "k8s.sync.config-namespaces does not list this namespace");
  return choose_target(rules.config_namespaces, "k8s.sync.config-namespaces",
                       from, annotations);
}

std::string text_of(const service_key& key) {
  return key.space + '/' + key.group + "@@" + key.service;
}

std::string text_of(const config_key& key) {
  return key.space + '/' + key.group + '/' + key.data_id;
}

} // namespace muster::k8s
