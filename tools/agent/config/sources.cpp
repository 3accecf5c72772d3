#include "tools/agent/config/sources.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "actors/core/base/split.hpp"

namespace muster::agent::conf {

namespace {

constexpr std::string_view without_gossip = "the agent does not use gossip";
constexpr std::string_view logs_to_stderr = "the agent logs to standard error";

/// Explanations by the start of a key. The first match counts.
constexpr std::pair<std::string_view, std::string_view> explanations[] = {
    {"acl", "the ACL settings of Muster's nodes apply"},
    {"auto_reload_config", "reload with `consul reload` or SIGHUP"},
    {"enable_syslog", logs_to_stderr},
    {"encrypt", "the agent does not use gossip; verify_outgoing encrypts its "
                "connections to the nodes"},
    {"gossip", without_gossip},
    {"log", logs_to_stderr},
    {"ports.grpc", "Envoy gets xDS from Muster's nodes"},
    {"ports.serf", without_gossip},
    {"serf", without_gossip},
    {"syslog", logs_to_stderr},
    {"ui", "Muster's nodes serve the console"},
    {"watches", "run `consul watch` as a service of its own"}};

void collect_unused(const value& parent, const std::string& parent_keys,
                    std::vector<std::string>& out) {
  for (const auto& child : parent.children) {
    const auto keys = parent_keys
                      + (parent_keys.empty() || child.key.empty() ? "" : ".")
                      + folded(child.key);
    if (!child.remark.empty()) {
      out.push_back(child.label() + ' ' + child.remark);
    } else if (!child.is_used && !child.similar_key.empty()) {
      child.refuse_as_unknown();
    } else if (child.is_used || child.type == value::kind::object) {
      collect_unused(child, keys, out);
    } else if (child.type != value::kind::null) {
      const auto* const known =
          std::ranges::find_if(explanations, [&](const auto& explanation) {
            return keys.starts_with(folded(explanation.first));
          });
      out.push_back(child.label() + " has no effect");
      if (known != std::end(explanations))
        out.back().append(": ").append(known->second);
    }
  }
}

void collect_path(value& parent, std::string_view path,
                  std::vector<value*>& out) {
  const auto name = take_until(path, '.');
  for (auto* const member : parent.members(name)) {
    member->is_used = true;
    if (path.empty())
      out.push_back(member);
    else
      collect_path(*member, path, out);
  }
}

} // namespace

std::vector<value*> sources::all(key_names names) {
  std::vector<value*> out;
  for (auto& document : documents)
    for (const auto name : std::views::reverse(names))
      collect_path(document, name, out);
  return out;
}

value* sources::last(key_names names) {
  const auto occurrences = all(names);
  // A value of the wrong type is an error even if a later one replaces it.
  for (auto* const occurrence : occurrences)
    occurrence->as_text();
  return occurrences.empty() ? nullptr : occurrences.back();
}

std::vector<value*> sources::elements(key_names names) {
  std::vector<value*> out;
  for (auto* const list : all(names))
    for (auto* const element : list->elements())
      out.push_back(element);
  return out;
}

std::string sources::text(key_names names, std::string_view fallback) {
  auto* const found = last(names);
  return found ? found->as_text() : std::string(fallback);
}

value* sources::enabled(key_names names) {
  auto* const found = last(names);
  return found && found->as_flag() ? found : nullptr;
}

std::vector<std::string> sources::list_unused() const {
  auto out = skipped_files;
  for (const auto& document : documents)
    collect_unused(document, {}, out);
  return out;
}

} // namespace muster::agent::conf
