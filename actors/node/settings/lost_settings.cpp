#include "actors/node/settings/lost_settings.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/node/settings/security_rows.hpp"
#include "actors/support/settings/values.hpp"

namespace muster {
namespace {

bool has_no_value(const source::entry& each) {
  return each.problem.empty() && ascii::trim_space(each.value).empty();
}

/// Splits `enabled:true` or `enabled=true`, which YAML reads as one word.
std::optional<std::pair<std::string, std::string>>
split_joined(std::string_view text) {
  // The last is the full-width colon of Chinese input methods.
  for (const std::string_view sign : {":", "=", "\xEF\xBC\x9A"})
    if (const auto at = text.find(sign); at != std::string_view::npos)
      return std::pair{
          std::string(text.substr(0, at)),
          std::string(ascii::trim_space(text.substr(at + sign.size())))};
  return std::nullopt;
}

/// The name that `key` would have if it were indented below `section`: `a.b`
/// and `a.c` give `a.b.c`.
std::string moved_below(const std::string& section, std::string_view key) {
  if (section.empty())
    return std::string(key);
  for (const auto level : split(section, '.')) {
    if (!key.starts_with(std::string(level) + "."))
      break;
    key.remove_prefix(level.size() + 1);
  }
  return section + "." + std::string(key);
}

/// Whether a name from a family of unsupported settings, such as `mesh.*`, is
/// more likely a mistake than a setting of Nacos or Batata.
bool is_mistake(const keys::row& family, const keys::near_match& meant) {
  return meant.is_typo || keys::is_protection(*meant.key)
         || family.does == keys::effect::accepted;
}

/// Whether this is a protection for which an empty value, as left by a template
/// or an unset shell variable, has no meaning of its own.
bool needs_value(const keys::row& key) {
  const auto name = keys::first_name(key);
  return key.needs_value || name == "security.mode"
         || name == "core.auth.enabled" || name == "core.auth.metrics.enabled"
         || name == "tls.client-auth";
}

/// Whether the other settings make this protection unnecessary.
bool is_covered(const keys::row& key, const settings& loaded) {
  const auto name = keys::first_name(key);
  for (const auto* spec : module_specs())
    if (name.starts_with(std::string(spec->name) + "."))
      return !spec->is_enabled(loaded);
  if (name == "core.auth.admin.enabled")
    return loaded.auth.admin_enabled.value_or(loaded.auth.enabled);
  if (name == "core.auth.console.enabled")
    return loaded.auth.console_enabled.value_or(loaded.auth.enabled);
  if (name == "remote.server.rpc.tls.enableTls")
    return loaded.tls_of_sdk().is_on();
  return name == "tls.enabled" && loaded.tls.enabled;
}

/// Whether ignoring `written` leaves the node without a protection that it asks
/// for.
bool loses_protection(const source::entry& written, const keys::row& meant,
                      const loaded_settings& loaded) {
  const auto value = ascii::trim_space(written.value);
  if (!keys::is_protection(meant) || is_covered(meant, loaded.values)
      || has_no_value(written) || keys::is_stock_value(meant, value))
    return false;
  // As in `security.strict: false`.
  if (!meant.choices.empty() && values::flag(value) == false)
    return false;
  const auto given = loaded.given.find(keys::display_name(meant));
  return given == loaded.given.end()
         || keys::is_stock_value(meant, given->second);
}

/// The row's name in the form that the entry's source uses.
std::string name_to_suggest(const source::entry& written,
                            const keys::row& meant) {
  if (!written.place.starts_with("environment"))
    return std::string(keys::first_name(meant));
  auto name = keys::display_name(meant);
  std::ranges::transform(name, name.begin(), [](unsigned char c) {
    return std::isalnum(c) != 0 ? static_cast<char>(std::toupper(c)) : '_';
  });
  return name;
}

std::string shown_value(const source::entry& written, const keys::row& key) {
  return key.hidden ? "(hidden)"
                    : "'" + std::string(ascii::trim_space(written.value)) + "'";
}

} // namespace

lost_settings::unknown_key
lost_settings::interpret(const source::entry& each) const {
  unknown_key out{each, std::nullopt};
  auto& written = out.written;
  written.value = ascii::trim_space(each.value);
  if (auto in_key = split_joined(each.key); in_key && has_no_value(each)) {
    // This also keeps a secret out of the message.
    written.key = std::move(in_key->first);
    written.value = std::move(in_key->second);
  } else if (auto in_value = split_joined(written.value);
             in_value && keys::is_section(each.key)) {
    out.meant =
        keys::nearest(each.key + "." + in_value->first, in_value->second);
    if (out.meant) {
      written.key += "." + in_value->first;
      written.value = std::move(in_value->second);
      return out;
    }
  }
  if (has_no_value(written) && keys::is_section(written.key))
    return out;
  if (!empty_section_.empty())
    out.meant =
        keys::nearest(moved_below(empty_section_, written.key), written.value);
  if (!out.meant || !out.meant->is_typo)
    out.meant = keys::nearest(written.key, written.value);
  return out;
}

bool lost_settings::take_unknown(const source::entry& each,
                                 const keys::row* key, bool is_in_file) {
  const bool is_known = key != nullptr && !keys::is_in_family(each.key);
  if (is_known || !is_in_file)
    empty_section_.clear();
  if (is_known && has_no_value(each) && needs_value(*key))
    empty_switches_.emplace(key, &each);
  if (is_known)
    return false;
  auto found = interpret(each);
  const bool is_empty_section =
      is_in_file && has_no_value(each) && keys::is_section(each.key);
  if (auto nested = moved_below(empty_section_, each.key);
      has_no_value(each) && keys::is_section(nested))
    empty_section_ = std::move(nested);
  else if (is_empty_section)
    empty_section_ = each.key;
  if (key != nullptr && !is_empty_section
      && !(found.meant && is_mistake(*key, *found.meant)))
    return false;
  unknown_.push_back(std::move(found));
  return true;
}

void lost_settings::take_assigned(const source::entry& each,
                                  const keys::row& key, bool is_in_file) {
  // Nacos has both userDn and userdn; the latter, a pattern, is not used.
  if (keys::first_name(key) != "core.auth.ldap.userDn"
      || !each.value.contains("{0}"))
    assigned_[setting_id(&key, keys::provider_in(each.key))].push_back(
        {&each, is_in_file});
}

void lost_settings::add_unknown(const loaded_settings& loaded,
                                std::vector<finding>& out) const {
  std::set<std::string> reported;
  for (const auto& [written, meant] : unknown_) {
    const bool is_error =
        meant && loses_protection(written, *meant->key, loaded);
    if (!reported.insert(keys::flatten(written.key)).second && !is_error)
      continue;
    std::string text =
        is_error ? "unknown setting" : "unknown setting, ignored";
    if (meant && keys::find(written.key) == meant->key)
      text = "the name must be followed by a colon and a space";
    else if (meant)
      text += "; did you mean " + name_to_suggest(written, *meant->key) + "?";
    else if (has_no_value(written) && keys::is_section(written.key))
      text = "this section is empty; check the indentation of the lines below";
    if (is_error)
      text += " (ignoring it could leave the node unprotected: correct or "
              "remove it)";
    out.push_back({written, std::move(text), is_error});
  }
}

void lost_settings::add_empty_switches(std::vector<finding>& out) const {
  for (const auto& [key, written] : empty_switches_)
    if (!assigned_.contains(setting_id(key, "")))
      out.push_back({*written, "has no value, so the default applies"});
}

void lost_settings::add_conflicts(std::vector<finding>& out) const {
  for (const auto& [id, all] : assigned_) {
    const auto* key = id.first;
    const auto& last = *all.back().written;
    for (const auto& each : all) {
      const auto value = ascii::trim_space(each.written->value);
      if (keys::same_value(*key, value, ascii::trim_space(last.value)))
        continue;
      // A stock value may be replaced: earlier releases shipped a file that
      // spells out all defaults, and people append their settings to it.
      const bool is_security =
          keys::is_security(*key) && !keys::is_stock_value(*key, value);
      // Overriding is what flags and variables are for.
      const bool within_file = all.back().is_in_file;
      if (!within_file && !is_security)
        continue;
      const bool is_error = within_file && is_security;
      out.push_back({last,
                     shown_value(last, *key)
                         + (is_error ? " conflicts with " : " overrides ")
                         + shown_value(*each.written, *key) + " from "
                         + each.written->place
                         + (within_file ? "; remove one of the two lines" : ""),
                     is_error});
    }
  }
}

/// `tls.enabled` is true by default, so files that spell out the defaults have
/// it without a certificate. Spring's name for it is always a request for TLS.
void lost_settings::add_tls_without_certificate(
    const settings& loaded, std::vector<finding>& out) const {
  const auto at = assigned_.find(setting_id(keys::find("tls.enabled"), ""));
  if (at == assigned_.end() || !loaded.tls.enabled || loaded.tls.is_on())
    return;
  const auto& last = at->second.back();
  const bool is_spring = keys::flatten(last.written->key) != "tlsenabled";
  if (is_spring || !last.is_in_file)
    out.push_back(
        {*last.written,
         "is true, but TLS is off without a certificate; set tls.cert",
         is_spring});
}

std::vector<lost_settings::finding>
lost_settings::findings(const loaded_settings& loaded) const {
  std::vector<finding> out;
  add_unknown(loaded, out);
  add_empty_switches(out);
  add_conflicts(out);
  add_tls_without_certificate(loaded.values, out);
  return out;
}

} // namespace muster
