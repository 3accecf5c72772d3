#include "actors/core/consul_acl/rules.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "actors/core/base/hex.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/consul_acl/hcl_reader.hpp"
#include "actors/core/model/catalog/groups.hpp"

namespace muster::consul::acl {

namespace {

constexpr std::string_view prefix_ending = "_prefix";

/// The name of a block or value, such as `key_prefix` or `operator`.
struct block {
  kind of;
  bool is_prefix;
};

std::string word_of(const block& what) {
  return std::string(to_string(what.of))
         + std::string(what.is_prefix ? prefix_ending : std::string_view{});
}

std::optional<block> find_block(std::string_view called) {
  const auto word = model::catalog::lower(called);
  std::string_view rest = word;
  const auto is_prefix = rest.ends_with(prefix_ending);
  if (is_prefix)
    rest.remove_suffix(prefix_ending.size());
  const auto of = find_kind(rest);
  if (!of || *of == kind::intention || (is_prefix && !has_names(*of)))
    return std::nullopt;
  return block{*of, is_prefix};
}

constexpr bool has_intentions(kind of) noexcept {
  return of == kind::service || of == kind::identity;
}

/// Returns the first character's length, or 0 if it must be escaped.
std::size_t plain_length(std::string_view text) {
  const auto c = text.front();
  if (static_cast<unsigned char>(c) >= 0x80)
    return first_code_point(text).length;
  const auto is_plain = c >= ' ' && c != '\x7F' && c != '"' && c != '\\';
  // `${` starts an interpolation in HCL.
  return is_plain && !text.starts_with("${") ? 1 : 0;
}

/// Quotes a string as Go does, which is also valid in HCL.
void append_quoted(std::string& out, std::string_view text) {
  constexpr std::string_view meanings = "\a\b\f\n\r\t\v\\\"";
  constexpr std::string_view letters = "abfnrtv\\\"";
  out += '"';
  while (!text.empty()) {
    const auto plain = plain_length(text);
    if (plain == 0) {
      const auto found = meanings.find(text.front());
      out += '\\';
      if (found != meanings.npos)
        out += letters[found];
      else
        out += 'x' + to_hex(text.substr(0, 1));
    }
    out += text.substr(0, plain);
    text.remove_prefix(std::max<std::size_t>(plain, 1));
  }
  out += '"';
}

/// A rule as it is written.
struct written_rule {
  block what;
  std::string name = {};
  std::string policy = {};
  std::string intentions = {};
};

class rule_reader {
public:
  explicit rule_reader(std::string_view text) : in_(text) {}

  result<std::vector<written_rule>> read() &&;

private:
  void read_single(kind of);
  void read_named(const block& what);
  void read_bodies(const block& what, std::span<const std::string> names);
  void read_member(written_rule& of, std::span<const std::string> names);
  std::string read_text(std::string_view what);
  void refuse(std::string_view what, std::string_view is_no);

  hcl_reader in_;
  std::vector<written_rule> rules_;
  /// The index in `rules_` of the only rule of each kind without names.
  std::map<kind, std::size_t> singles_;
};

result<std::vector<written_rule>> rule_reader::read() && {
  std::vector<std::string> names;
  while (in_.next(names)) {
    const auto what = find_block(names.front());
    if (!what)
      in_.skip();
    else if (!has_names(what->of))
      read_single(what->of);
    else if (names.size() == 1)
      read_named(*what);
    else
      read_bodies(*what, std::span(names).subspan(1));
  }
  if (!in_.error().empty())
    return fail(errc::invalid_argument,
                "Failed to parse ACL rules: " + in_.error());
  return std::move(rules_);
}

/// Reads `operator = "read"`. The last assignment wins.
void rule_reader::read_single(kind of) {
  const auto [found, is_new] = singles_.try_emplace(of, rules_.size());
  if (is_new)
    rules_.push_back({.what = {of, false}});
  rules_[found->second].policy = read_text(to_string(of));
}

/// Reads `key = { "a" = { … } }`, or in JSON a list of such objects.
void rule_reader::read_named(const block& what) {
  if (in_.at_object()) {
    std::vector<std::string> names;
    for (in_.open(); in_.next(names);)
      read_bodies(what, names);
  } else if (in_.at_list()) {
    for (in_.open(); in_.next_element();)
      read_named(what);
  } else {
    refuse(word_of(what), "an object");
  }
}

/// Reads `"a" { … }`, or in JSON a list of such objects. A block with several
/// labels sets nothing for the first one. Neither does a plain value, unless
/// its name is that of a member.
void rule_reader::read_bodies(const block& what,
                              std::span<const std::string> names) {
  if (in_.at_list()) {
    for (in_.open(); in_.next_element();)
      read_bodies(what, names);
    return;
  }
  written_rule out{.what = what, .name = names.front()};
  if (names.size() > 1) {
    in_.skip();
  } else if (in_.at_object()) {
    std::vector<std::string> members;
    for (in_.open(); in_.next(members);)
      read_member(out, members);
  } else {
    read_member(out, names);
  }
  rules_.push_back(std::move(out));
}

void rule_reader::read_member(written_rule& of,
                              std::span<const std::string> names) {
  const auto member = model::catalog::lower(names.front());
  if (names.size() == 1 && member == "policy")
    of.policy = read_text(member);
  else if (names.size() == 1 && member == "intentions"
           && has_intentions(of.what.of))
    of.intentions = read_text(member);
  else
    in_.skip();
}

std::string rule_reader::read_text(std::string_view what) {
  if (auto text = in_.take_text())
    return *std::move(text);
  refuse(what, "a string");
  return {};
}

void rule_reader::refuse(std::string_view what, std::string_view is_no) {
  const auto begin = in_.position();
  in_.skip(); // this reports a syntax error first, if there is one
  in_.fail(begin, std::string(what) + " has to be " + std::string(is_no));
}

/// Consul's errors print a rule as a Go value. `go_types` is indexed by `kind`.
struct go_type {
  std::string_view name;
  std::string_view named_by;
  bool has_more;
};
constexpr std::array<go_type, 8> go_types{
    {{"KeyRule", "Prefix", true},
     {"ServiceRule", "Name", true},
     {"NodeRule", "Name", true},
     {"SessionRule", "Node", false},
     {"AgentRule", "Node", false},
     {"EventRule", "Event", false},
     {"PreparedQueryRule", "Prefix", false},
     {"IdentityRule", "Name", true}}};

std::string shown(const written_rule& one) {
  std::string out;
  if (!has_names(one.what.of)) {
    append_quoted(out, one.policy);
    return out;
  }
  const auto& type = go_types[static_cast<std::size_t>(one.what.of)];
  const auto add = [&](std::string_view member, std::string_view text) {
    out += member;
    out += ':';
    append_quoted(out, text);
  };
  out = "&acl." + std::string(type.name) + '{';
  add(type.named_by, one.name);
  add(", Policy", one.policy);
  if (has_intentions(one.what.of))
    add(", Intentions", one.intentions);
  if (type.has_more)
    out += ", EnterpriseRule:acl.EnterpriseRule{}";
  return out + '}';
}

/// Returns nullopt if the word is not a valid level here.
std::optional<level> level_of(std::string_view word, bool may_list) {
  const auto out = find_level(word);
  return out == level::list && !may_list ? std::nullopt : out;
}

/// Returns nullopt if the rule is empty.
result<std::optional<rule>> check(written_rule&& one) {
  const auto refuse = [&](std::string_view what) {
    return fail(errc::invalid_argument, "Invalid " + word_of(one.what)
                                            + std::string(what)
                                            + " policy: " + shown(one));
  };
  if (!has_names(one.what.of) && one.policy.empty())
    return std::nullopt;
  const auto allows = level_of(one.policy, one.what.of == kind::key);
  if (!allows)
    return refuse({});
  const auto intentions =
      one.intentions.empty() ? level::none : level_of(one.intentions, false);
  if (!intentions)
    return refuse(" intentions");
  return rule{.of = one.what.of,
              .is_prefix = one.what.is_prefix,
              .name = std::move(one.name),
              .allows = *allows,
              .intentions = *intentions};
}

} // namespace

result<std::vector<rule>> read_rules(std::string_view text) {
  if (text.size() > rules_bytes_max)
    return fail(errc::invalid_argument, "Failed to parse ACL rules: more than "
                                            + std::to_string(rules_bytes_max)
                                            + " bytes");
  auto written = rule_reader(text).read();
  MUSTER_TRY(written);
  std::vector<rule> out;
  out.reserve(written->size());
  for (auto& each : *written) {
    auto checked = check(std::move(each));
    MUSTER_TRY(checked);
    if (*checked)
      out.push_back(**std::move(checked));
  }
  return out;
}

std::string to_text(std::span<const rule> rules) {
  std::string out;
  const auto add = [&](std::string_view what, level is) {
    out += what;
    out += " = \"";
    out += to_string(is);
    out += "\"";
  };
  for (const auto& each : rules) {
    out += '\n';
    const auto word = word_of({each.of, each.is_prefix});
    if (!has_names(each.of)) {
      add(word, each.allows);
      continue;
    }
    out += word + ' ';
    append_quoted(out, each.name);
    add(" {\n\tpolicy", each.allows);
    if (each.intentions != level::none)
      add("\n\tintentions", each.intentions);
    out += "\n}";
  }
  return out;
}

} // namespace muster::consul::acl
