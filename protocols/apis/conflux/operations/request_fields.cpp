#include "protocols/apis/conflux/operations/request_fields.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <limits>
#include <map>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/permissions/conflux.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/base/validation/content.hpp"

namespace muster::conflux::extract {

namespace {

constexpr std::size_t text_bytes_max = 4096;
constexpr std::size_t schema_bytes_max = std::size_t{256} << 10;
constexpr std::size_t name_bytes_max = 255;
constexpr std::int64_t any_number = std::numeric_limits<std::int64_t>::max();
constexpr std::string_view label_front = "label.";

/// With `+`, GCC 12 reports false overflow warnings for short strings.
[[gnu::noinline]] std::string
joined(std::initializer_list<std::string_view> parts) {
  std::string out;
  for (const auto part : parts)
    out.append(part);
  return out;
}

/// Quotes a client's text for a message.
std::string in_quotes(std::string_view word) {
  return joined({"\"", to_utf8(word.substr(0, 64)), "\""});
}

/// `list` is space-delimited.
bool is_among(std::string_view word, std::string_view list) {
  while (!list.empty())
    if (take_until(list, ' ') == word && !word.empty())
      return true;
  return false;
}

std::string lower(std::string_view word) {
  return ascii::lower(common::trim(word));
}

/// Also returns null for a JSON null.
const json::value* member(const json::object& of, std::string_view name) {
  const auto* found = of.if_contains(name);
  return found != nullptr && !found->is_null() ? found : nullptr;
}

/// Keeps the first error and continues with empty values.
class reader {
public:
  void refuse(std::string why) {
    if (why_.empty())
      why_ = std::move(why);
  }

  template <class T>
  result<T> finish(T made) {
    if (!why_.empty())
      return fail(errc::invalid_argument, std::move(why_));
    return made;
  }

  std::string text(const json::object& of, std::string_view name) {
    const auto* found = member(of, name);
    if (found == nullptr)
      return {};
    if (found->is_structured())
      refuse(in_quotes(name) + " must be a string");
    auto out = found->is_string() ? std::string(found->get_string())
                                  : json::serialize(*found);
    if (out.size() > text_bytes_max)
      refuse(in_quotes(name) + " is longer than "
             + std::to_string(text_bytes_max) + " bytes");
    return out;
  }

  std::optional<std::int64_t> number(const json::object& of,
                                     std::string_view name, std::int64_t least,
                                     std::int64_t most) {
    const auto* found = member(of, name);
    if (found == nullptr)
      return std::nullopt;
    const auto out = whole_number<std::int64_t>(*found);
    if (out && *out >= least && *out <= most)
      return out;
    refuse(in_quotes(name) + " must be a whole number from "
           + std::to_string(least)
           + (most == any_number ? "" : " to " + std::to_string(most)));
    return std::nullopt;
  }

  /// Returns 0 if the field is absent.
  std::uint64_t id(const json::object& of, std::string_view name) {
    return static_cast<std::uint64_t>(
        number(of, name, 1, any_number).value_or(0));
  }

  std::optional<bool> flag(const json::object& of, std::string_view name) {
    if (member(of, name) == nullptr)
      return std::nullopt;
    const auto word = lower(text(of, name));
    if (!is_among(word, "true 1 yes false 0 no"))
      refuse(in_quotes(name) + " must be true or false");
    return is_among(word, "true 1 yes");
  }

  /// An empty `known` allows any fields.
  const json::object& object(const json::value* from, std::string_view name,
                             std::string_view known = {}) {
    if (from == nullptr)
      return none_;
    if (!from->is_object()) {
      refuse(joined({name, " must be an object"}));
      return none_;
    }
    for (const auto& one : from->get_object())
      if (!known.empty() && !is_among(one.key(), known))
        refuse(joined({name, " has no field ", in_quotes(one.key()),
                       "; allowed fields: ", known}));
    return from->get_object();
  }

  const json::array& list(const json::value* from, std::string_view name) {
    if (from != nullptr && from->is_array())
      return from->get_array();
    refuse(joined({name, " must be a list"}));
    return no_items_;
  }

  /// Adds the fields of `from` whose names start with `front`.
  void add_labels(const json::object& from, std::string_view front,
                  google::protobuf::RepeatedPtrField<pb::Label>& to) {
    for (const auto& one : from) {
      const std::string_view name = one.key();
      if (!name.starts_with(front))
        continue;
      if (name.size() == front.size() || one.value().is_null())
        refuse("a label needs a name and a value");
      auto& label = *to.Add();
      label.set_name(std::string(name.substr(front.size())));
      label.set_value(text(from, name));
    }
  }

private:
  std::string why_;
  const json::object none_;
  const json::array no_items_;
};

std::optional<std::string> from_base64(std::string_view text) {
  std::string letters;
  std::ranges::copy_if(text, std::back_inserter(letters), [](char c) {
    return c != ' ' && c != '\r' && c != '\n' && c != '\t';
  });
  while (letters.ends_with('='))
    letters.pop_back();
  if (letters.size() % 4 == 1)
    return std::nullopt;
  auto out = decode(base64::plain, letters);
  return out ? out : decode(base64::url, letters);
}

std::string read_bytes(reader& in, const json::object& all) {
  const auto* found = member(all, "content");
  if (found == nullptr || !found->is_string()) {
    in.refuse(found == nullptr ? "\"content\" is missing"
                               : "\"content\" must be a string");
    return {};
  }
  const auto encoding = lower(
      in.text(all, member(all, "encoding") ? "encoding" : "content_encoding"));
  if (encoding.empty() || is_among(encoding, "text utf-8 utf8"))
    return std::string(found->get_string());
  if (encoding != "base64")
    in.refuse("\"content_encoding\" must be text or base64, not "
              + in_quotes(encoding));
  auto bytes = from_base64(found->get_string());
  if (!bytes)
    in.refuse("\"content\" is not base64");
  return std::move(bytes).value_or("");
}

void read_encryption(reader& in, const json::object& all, content& out) {
  const auto* found = member(all, "encryption");
  if (found == nullptr || !found->is_object()) {
    out.is_sealed = in.flag(all, "encryption");
    return;
  }
  const auto& how = in.object(found, "encryption", "enabled kek_id");
  out.is_sealed = in.flag(how, "enabled");
  out.kek = in.text(how, "kek_id");
  if (!out.is_sealed && !out.kek.empty())
    out.is_sealed = true;
}

std::string read_schema(reader& in, const json::value& from) {
  if (from.is_null())
    return {};
  auto out =
      from.is_string() ? std::string(from.get_string()) : json::serialize(from);
  if (out.size() > schema_bytes_max)
    in.refuse("\"schema\" is longer than " + std::to_string(schema_bytes_max)
              + " bytes");
  return out;
}

pb::Retention read_retention(reader& in, const json::value* from) {
  pb::Retention out;
  if (from == nullptr)
    return out;
  const auto& policy = in.object(from, "retention_policy", "strategy rules");
  const auto strategy = lower(in.text(policy, "strategy"));
  if (!strategy.empty() && !is_among(strategy, "and or"))
    in.refuse("the \"strategy\" of retention_policy must be AND or OR");
  out.set_needs_all(strategy == "and");
  for (const auto& one :
       in.list(member(policy, "rules"), "the rules of retention_policy")) {
    const auto& rule = in.object(&one, "a retention rule", "type keep");
    const auto type = lower(in.text(rule, "type"));
    const auto keep = in.number(rule, "keep", 1, 1'000'000);
    if (!is_among(type, "count days") || !keep)
      in.refuse("a retention rule needs \"type\" (count or days) and \"keep\"");
    auto& added = *out.add_rules();
    added.set_is_days(type == "days");
    added.set_amount(static_cast<std::uint32_t>(keep.value_or(0)));
  }
  return out;
}

pb::Approval read_approval(reader& in, const json::value* from) {
  const auto& how = in.object(from, "approval_settings", "required webhook_id");
  const auto is_required = in.flag(how, "required");
  if (from != nullptr && !is_required)
    in.refuse("approval_settings needs \"required\"");
  pb::Approval out;
  out.set_is_required(is_required.value_or(false));
  out.set_webhook(in.id(how, "webhook_id"));
  return out;
}

pb::Rule read_rule(reader& in, const json::value& from) {
  using priority = std::numeric_limits<std::int32_t>;
  const auto& rule = in.object(&from, "a rule", "labels version_id priority");
  pb::Rule out;
  in.add_labels(in.object(member(rule, "labels"), "labels"), "",
                *out.mutable_labels());
  out.set_version(in.id(rule, "version_id"));
  if (out.version() == 0)
    in.refuse("a rule needs a \"version_id\"");
  out.set_priority(static_cast<std::int32_t>(
      in.number(rule, "priority", priority::min(), priority::max())
          .value_or(0)));
  return out;
}

/// Reads the fields that all rule changes share.
pb::Change::Act read_act(reader& in, const json::object& all) {
  pb::Change::Act out;
  out.mutable_plan()->set_comment(
      in.text(all, member(all, "comment") ? "comment" : "description"));
  if (const auto revision = in.number(all, "if_revision", 0, any_number))
    out.set_if_revision(static_cast<std::uint64_t>(*revision));
  return out;
}

void read_strategy(reader& in, const json::object& all,
                   pb::Plan::Publish& out) {
  const auto* found = member(all, "strategy");
  const bool is_word = found != nullptr && found->is_string();
  const auto& how =
      in.object(is_word ? nullptr : found, "strategy", "type canary_labels");
  const auto type =
      lower(is_word ? in.text(all, "strategy") : in.text(how, "type"));
  auto& wanted = *out.mutable_canary_labels();
  in.add_labels(in.object(member(how, "canary_labels"), "canary_labels"), "",
                wanted);
  in.add_labels(all, label_front, wanted);
  if (is_among(type, "canary gray targeted")) {
    if (wanted.empty())
      in.refuse("a canary needs \"canary_labels\"");
  } else if (is_among(type, "stable blue_green blue-green")) {
    if (!wanted.empty())
      in.refuse("a stable release applies to all clients and cannot have "
                "\"canary_labels\"");
  } else if (!type.empty()) {
    in.refuse("the strategy must be stable or canary, not " + in_quotes(type));
  }
}

} // namespace

std::string fingerprint(const json::object& all) {
  std::map<std::string_view, const json::value*> sorted;
  for (const auto& one : all)
    sorted.emplace(one.key(), &one.value());
  std::string out;
  for (const auto& [name, value] : sorted)
    out.append(name).append("=").append(sha256_hex(json::serialize(*value)));
  return out;
}

result<void> check_known_fields(const json::object& all,
                                std::string_view known) {
  constexpr std::string_view always = "id tenant app application env "
                                      "environment name namespace creator_id "
                                      "updater_id comment";
  for (const auto& one : all) {
    const std::string_view word = one.key();
    const bool is_label = word.starts_with(label_front);
    if (!one.value().is_null() && !is_among(word, always)
        && !is_among(is_label ? label_front : word, known))
      return fail(errc::invalid_argument,
                  "this request does not accept " + in_quotes(word));
  }
  return {};
}

result<std::string> text(const json::object& all, std::string_view name) {
  reader in;
  return in.finish(in.text(all, name));
}

result<bool> flag(const json::object& all, std::string_view name) {
  reader in;
  return in.finish(in.flag(all, name).value_or(false));
}

result<std::uint64_t> number(const json::object& all, std::string_view name) {
  reader in;
  return in.finish(in.id(all, name));
}

result<void> check_name(const pb::Name& name, bool is_whole) {
  const std::array<std::pair<std::string_view, std::string_view>, 4> parts{
      {{"tenant", name.tenant()},
       {"app", name.app()},
       {"env", name.env()},
       {"name", name.name()}}};
  for (const auto& [word, part] : parts) {
    if (part.empty() && is_whole)
      return fail(errc::invalid_argument, in_quotes(word) + " is missing");
    const auto most = word == "name" ? name_bytes_max : std::size_t{128};
    if (!part.empty() && !is_plain_name(part, most))
      return fail(errc::invalid_argument,
                  in_quotes(word) + " must be at most " + std::to_string(most)
                      + " letters, digits, '_', '-' and '.', but is "
                      + in_quotes(part));
  }
  if (name.env().contains('.'))
    return fail(errc::invalid_argument, "\"env\" must not contain a dot");
  return {};
}

result<pb::Name> name_parts(const json::object& all) {
  reader in;
  const auto& space = in.object(member(all, "namespace"), "namespace",
                                "tenant app application env environment");
  const auto part = [&](std::string_view word, std::string_view long_word) {
    std::string found;
    for (const auto* from : {&all, &space})
      for (const auto name : {word, long_word})
        if (auto one = in.text(*from, name); found.empty())
          found = std::move(one);
        else if (!one.empty() && one != found)
          in.refuse(in_quotes(word) + " is given twice with different values");
    return found;
  };
  pb::Name out;
  out.set_tenant(part("tenant", "tenant"));
  out.set_app(part("app", "application"));
  out.set_env(part("env", "environment"));
  out.set_name(in.text(all, "name"));
  if (const auto good = check_name(out, false); !good)
    in.refuse(good.error().message);
  return in.finish(std::move(out));
}

result<pb::Read> config_named(const json::object& all) {
  pb::Read out;
  if (member(all, "id") != nullptr) {
    reader in;
    out.set_id(in.id(all, "id"));
    return in.finish(std::move(out));
  }
  auto name = name_parts(all);
  MUSTER_TRY(name);
  MUSTER_TRY(check_name(*name));
  *out.mutable_name() = std::move(*name);
  return out;
}

result<std::uint64_t> proposal_id(const json::object& all) {
  reader in;
  auto word = in.text(all, "id");
  if (word.starts_with("prop-"))
    word.erase(0, 5);
  const auto id = whole_number<std::int64_t>(json::value(word)).value_or(0);
  if (id <= 0)
    in.refuse("invalid proposal ID " + in_quotes(in.text(all, "id"))
              + ": expected an ID such as prop-7");
  return in.finish(static_cast<std::uint64_t>(id));
}

result<void> page(const json::object& all, pb::Read& into) {
  reader in;
  auto from = decode(base64::url, in.text(all, "cursor"));
  if (!from)
    in.refuse("invalid \"cursor\"; use the next_cursor of the previous page");
  into.set_from(std::move(from).value_or(""));
  into.set_limit(static_cast<std::uint32_t>(
      in.number(all, "limit", 1, 1000).value_or(100)));
  MUSTER_TRY(in.finish(true));
  return {};
}

result<std::vector<pb::Label>> labels(const json::object& all) {
  reader in;
  google::protobuf::RepeatedPtrField<pb::Label> out;
  in.add_labels(in.object(member(all, "labels"), "labels"), "", out);
  in.add_labels(all, label_front, out);
  return in.finish(std::vector<pb::Label>(out.begin(), out.end()));
}

bool has_content(const json::object& all) {
  return member(all, "content") != nullptr;
}

result<content> content_of(const json::object& all) {
  reader in;
  content out;
  out.version.set_content(read_bytes(in, all));
  out.version.set_description(
      in.text(all, member(all, "description") ? "description" : "comment"));
  out.version.set_creator(in.text(all, "creator_id"));
  if (const auto word = in.text(all, "format"); !word.empty()) {
    auto format = validation::format_named(word);
    if (!format)
      in.refuse(format.error().message);
    out.version.set_format(std::move(format).value_or(""));
  }
  read_encryption(in, all, out);
  out.is_only_checked = in.flag(all, "validate_only").value_or(false);
  out.if_format = in.text(all, "if_format");
  return in.finish(std::move(out));
}

result<pb::Change::Configure> settings(const json::object& all) {
  reader in;
  pb::Change::Configure out;
  if (const auto* schema = all.if_contains("schema"))
    out.set_schema(read_schema(in, *schema));
  if (all.contains("retention_policy"))
    *out.mutable_retention() =
        read_retention(in, member(all, "retention_policy"));
  if (all.contains("approval_settings"))
    *out.mutable_approval() =
        read_approval(in, member(all, "approval_settings"));
  return in.finish(std::move(out));
}

result<pb::Change::Act> rules(const json::object& all) {
  reader in;
  auto out = read_act(in, all);
  const auto* releases = member(all, "releases");
  const auto* others = member(all, "rules");
  if (releases != nullptr && others != nullptr)
    in.refuse("specify either \"releases\" or \"rules\", not both");
  auto& into = *out.mutable_plan()->mutable_rules();
  for (const auto& one :
       in.list(releases != nullptr ? releases : others, "\"releases\""))
    *into.add_rules() = read_rule(in, one);
  return in.finish(std::move(out));
}

result<pb::Change::Act> publish(const json::object& all) {
  reader in;
  auto out = read_act(in, all);
  auto& plan = *out.mutable_plan()->mutable_publish();
  const auto version = in.id(all, "version_id");
  if (has_content(all) == (version != 0))
    in.refuse("specify exactly one of \"content\" and \"version_id\"");
  if (version != 0) {
    plan.set_version(version);
    for (const auto* word : {"validate_only", "encryption"})
      if (const auto* found = member(all, word); found && *found != false)
        in.refuse(in_quotes(word) + " can only be used with \"content\"");
  }
  read_strategy(in, all, plan);
  plan.set_make_default_after_mins(static_cast<std::uint32_t>(
      in.number(all, "make_default_after_mins", 0, 525'600).value_or(0)));
  if (plan.make_default_after_mins() != 0 && plan.canary_labels().empty())
    in.refuse("\"make_default_after_mins\" can only be used with a canary");
  return in.finish(std::move(out));
}

result<pb::Change::Act> rollback(const json::object& all) {
  reader in;
  auto out = read_act(in, all);
  const auto stable = in.id(all, "version_id");
  const auto target = in.id(all, "target_version_id");
  if ((stable == 0) == (target == 0))
    in.refuse(
        "specify exactly one of \"version_id\" and \"target_version_id\"");
  const auto mode = lower(in.text(all, "mode"));
  if (!mode.empty() && !is_among(mode, "emergency stable_only"))
    in.refuse("\"mode\" must be emergency or stable_only, not "
              + in_quotes(mode));
  auto& plan = *out.mutable_plan()->mutable_rollback();
  plan.set_version(std::max(stable, target));
  plan.set_is_emergency(mode.empty() ? target != 0 : mode == "emergency");
  return in.finish(std::move(out));
}

} // namespace muster::conflux::extract
