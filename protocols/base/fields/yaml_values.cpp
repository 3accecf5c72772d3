#include "protocols/base/fields/yaml_values.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <re2/re2.h>

#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/formats/yaml_reader.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::frontend {

namespace json = boost::json;

namespace {

using common::nesting_max;

std::optional<json::value> yaml_number(std::string_view text) {
  static const RE2 decimal(R"([-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?)");
  static const RE2 other_base("0x[0-9a-fA-F]+|0o[0-7]+");
  static const RE2 endless(R"([-+]?\.(inf|Inf|INF))");
  const re2::StringPiece all(text.data(), text.size());
  const auto* end = text.data() + text.size();
  std::int64_t whole = 0;
  if (RE2::FullMatch(all, endless))
    return std::numeric_limits<double>::infinity() * (text[0] == '-' ? -1 : 1);
  if (RE2::FullMatch(all, other_base)
      && std::from_chars(&text[2], end, whole, text[1] == 'x' ? 16 : 8).ec
             == std::errc{})
    return whole;
  if (!RE2::FullMatch(all, decimal))
    return std::nullopt;
  text.remove_prefix(text[0] == '+' ? 1 : 0);
  if (const auto read = std::from_chars(text.data(), end, whole);
      read.ec == std::errc{} && read.ptr == end)
    return whole;
  double real = 0;
  if (std::from_chars(text.data(), end, real).ec == std::errc{})
    return real;
  return std::nullopt;
}

/// Follows the core schema of YAML 1.2, in which `yes` and `on` are strings.
json::value yaml_scalar(const common::yaml_reader& in) {
  const auto text = in.scalar();
  const auto& scalar = in.event().data.scalar;
  const std::string_view tag =
      scalar.tag ? reinterpret_cast<const char*>(scalar.tag) : "";
  const bool is_typed = tag.empty()
                            ? scalar.style == YAML_PLAIN_SCALAR_STYLE
                            : tag.starts_with("tag:") && tag != YAML_STR_TAG;
  if (!is_typed)
    return json::string(text);
  if (text.empty() || text == "~" || common::same_letters(text, "null"))
    return nullptr;
  if (common::same_letters(text, "true") || common::same_letters(text, "false"))
    return common::same_letters(text, "true");
  if (auto number = yaml_number(text))
    return std::move(*number);
  return json::string(text);
}

/// Builds values from events. A few lines of aliases can expand to gigabytes
/// and to any depth, so every copy counts against a budget.
class yaml_builder {
public:
  /// Handles the reader's event. Returns an error message, or "" on success.
  std::string take(const common::yaml_reader& in) {
    const auto& data = in.event().data;
    switch (in.event().type) {
    case YAML_SCALAR_EVENT: {
      node made{yaml_scalar(in), node_bytes + in.scalar().size()};
      if (is_at_key())
        made.value = json::string(in.scalar());
      return close(std::move(made), name_of(data.scalar.anchor));
    }
    case YAML_ALIAS_EVENT:
      return repeat(name_of(data.alias.anchor));
    case YAML_SEQUENCE_START_EVENT:
      return open(json::array(), name_of(data.sequence_start.anchor));
    case YAML_MAPPING_START_EVENT:
      return open(json::object(), name_of(data.mapping_start.anchor));
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT: {
      auto done = std::move(open_.back());
      open_.pop_back();
      return close(std::move(done.made), done.anchor);
    }
    default:
      return {};
    }
  }

  std::vector<json::value> documents;

private:
  static constexpr std::size_t node_bytes = 64;
  static constexpr std::size_t copied_bytes_max = std::size_t{32} << 20U;
  static constexpr const char* too_much = "aliases expand to more than 32 MiB";

  struct node {
    json::value value;
    std::size_t bytes = node_bytes;
    std::size_t levels = 0;
  };
  struct level {
    node made;
    std::string anchor;
    std::optional<std::string> key = {};
  };

  static std::string name_of(const yaml_char_t* anchor) {
    return anchor ? reinterpret_cast<const char*>(anchor) : "";
  }

  bool is_at_key() const {
    return !open_.empty() && open_.back().made.value.is_object()
           && !open_.back().key;
  }

  bool may_copy(const node& what) {
    copied_bytes_ += what.bytes;
    return copied_bytes_ <= copied_bytes_max;
  }

  std::string open(json::value empty, std::string anchor) {
    anchors_.erase(anchor);
    open_.push_back({{std::move(empty), node_bytes, 1}, std::move(anchor)});
    return {};
  }

  std::string repeat(const std::string& anchor) {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end())
      return "an alias refers to a node that contains it";
    if (open_.size() + found->second.levels > nesting_max)
      return "aliases expand to too many levels of nesting";
    return may_copy(found->second) ? close(found->second, {}) : too_much;
  }

  std::string close(node made, const std::string& anchor) {
    if (!anchor.empty()) {
      if (!may_copy(made))
        return too_much;
      anchors_.insert_or_assign(anchor, made);
    }
    if (open_.empty()) {
      documents.push_back(std::move(made.value));
      return {};
    }
    auto& into = open_.back();
    into.made.bytes += made.bytes;
    into.made.levels = std::max(into.made.levels, made.levels + 1);
    if (auto* items = into.made.value.if_array()) {
      items->push_back(std::move(made.value));
      return {};
    }
    if (!into.key) {
      if (!made.value.is_string())
        return "keys that are not strings cannot be validated against a schema";
      into.key.emplace(made.value.get_string().subview());
      return {};
    }
    auto& members = into.made.value.get_object();
    const auto key = std::move(*into.key);
    into.key.reset();
    if (key == "<<")
      return merge(members, made.value);
    members[key] = std::move(made.value);
    return {};
  }

  static std::string merge(json::object& into, json::value& from) {
    if (auto* several = from.if_array()) {
      for (auto& each : *several)
        if (auto cause = merge(into, each); !cause.empty())
          return cause;
      return {};
    }
    if (!from.is_object())
      return "only mappings can be merged";
    for (auto& member : from.get_object())
      into.emplace(member.key(), std::move(member.value()));
    return {};
  }

  std::vector<level> open_;
  std::map<std::string, node> anchors_;
  std::size_t copied_bytes_ = 0;
};

} // namespace

result<std::vector<json::value>> yaml_as_values(std::string_view text) {
  common::yaml_reader in(text);
  yaml_builder builder;
  while (in.next() != YAML_NO_EVENT)
    if (auto cause = builder.take(in); !cause.empty())
      return fail(errc::invalid_argument,
                  common::syntax_fault{in.line(), std::move(cause)}.text());
  // A trailing `---` starts an empty document, which nobody intends.
  while (builder.documents.size() > 1 && builder.documents.back().is_null())
    builder.documents.pop_back();
  if (builder.documents.empty())
    builder.documents.emplace_back();
  return std::move(builder.documents);
}

} // namespace muster::frontend
