#include "protocols/apis/xds/rules/rule_size.hpp"

#include <algorithm>

namespace muster::xds {

namespace {
namespace sizes {

/// An element of a list or a map, without its texts.
constexpr std::size_t element = 128;

std::size_t of(const label_map& all) {
  std::size_t out = 0;
  for (const auto& [key, value] : all)
    out += element + key.size() + value.size();
  return out;
}

std::size_t of(const std::vector<std::string>& all) {
  std::size_t out = 0;
  for (const auto& one : all)
    out += element + one.size();
  return out;
}

std::size_t of(const std::vector<target>& all) {
  std::size_t out = 0;
  for (const auto& [key, subset, share] : all)
    out += element + key.space.size() + key.group.size() + key.service.size()
           + subset.size();
  return out;
}

std::size_t of(const std::vector<named_match>& all) {
  std::size_t out = 0;
  for (const auto& one : all)
    out += element + one.name.size() + one.value.value.size();
  return out;
}

std::size_t of(const std::vector<hash_input>& all) {
  std::size_t out = 0;
  for (const auto& one : all)
    out += element + one.name.size() + one.cookie_path.size();
  return out;
}

std::size_t of(const header_edits& edits) {
  return of(edits.set) + of(edits.add) + of(edits.remove);
}

std::size_t of(const traffic_policy& policy) {
  auto out = sizeof(traffic_policy) + of(policy.hash_inputs);
  if (const auto& places = policy.by_locality) {
    out += of(places->next_region) + of(places->priority_labels);
    for (const auto& [from, percents] : places->distributions)
      for (const auto& [to, percent] : percents)
        out += element + from.size() + to.size();
  }
  return out;
}

} // namespace sizes
} // namespace

std::size_t size_of(const route& target) {
  const auto& match = target.match;
  auto out = sizeof(route) + match.path.value.size() + sizes::of(match.headers)
             + sizes::of(match.parameters) + sizes::of(match.source_labels)
             + match.source_namespace.size() + sizes::of(target.targets)
             + sizes::of(target.mirrors) + target.prefix_rewrite.size()
             + target.host_rewrite.size() + sizes::of(target.request_headers)
             + sizes::of(target.response_headers)
             + sizes::of(target.hash_inputs);
  if (const auto& retry = target.retry)
    out += retry->conditions.size() + 4 * retry->status_codes.size();
  if (const auto& local = target.response)
    out += local->body.size() + local->host.size() + local->path.size();
  const auto inverted = static_cast<std::size_t>(
      std::ranges::count_if(match.headers, &named_match::can_match_absence));
  return out << std::min(inverted, doubled_conditions_max);
}

std::size_t size_of(const rule_document& document) {
  auto out = sizes::of(document.warnings) + sizes::of(document.notes)
             + document.text.size();
  for (const auto& rule : document.rules) {
    const auto policy = sizes::of(rule.policy);
    out += sizeof(service_rule) + rule.service.service.size() + policy
           + sizes::of(rule.splits);
    for (const auto& each : rule.routes)
      out += size_of(each);
    // A subset inherits the policy of its service.
    for (const auto& [name, part] : rule.subsets)
      out += policy + sizes::of(part.policy) + sizes::of(part.labels)
             + part.filter.size();
  }
  return out;
}

} // namespace muster::xds
