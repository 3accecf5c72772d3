#include "tools/musterctl/bridge/bridge_text.hpp"

#include <cstddef>
#include <iterator>
#include <utility>

#include <boost/json/value.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/join.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl::bridge_text {

namespace {

using boost::json::value;

/// Returns nothing for an empty text.
std::string labeled(std::string label, const std::string& text) {
  constexpr std::size_t label_width = 19;
  label += ':';
  label.resize(label_width, ' ');
  return text.empty() ? "" : label + printable(text) + '\n';
}

std::string optional_count(const value& of, const char* field) {
  return value_at(of, field).is_null() ? "unknown" : stringify(of, field);
}

std::string side_at(const value& of, const char* field) {
  return text_at(of, field) == "MUSTER" ? "Muster" : "remote";
}

/// Only a prefix of Consul keys can be empty.
std::string scope_at(const value& of, const char* field) {
  return text_at(of, field).empty() ? "(all keys)" : stringify(of, field);
}

/// Says so if the server has truncated a list.
std::string truncation(const value& of, const char* list, const char* total,
                       const char* advice = "") {
  const auto listed = std::ssize(items_at(of, list));
  if (listed >= number_at(of, total))
    return {};
  return "Showing " + std::to_string(listed) + " of "
         + std::to_string(number_at(of, total)) + advice + ".\n";
}

std::string provider_lines(const value& of) {
  return labeled("Remote providers", optional_count(of, "remoteProviders"))
         + labeled("Muster providers", optional_count(of, "musterProviders"));
}

std::string scope_section(const value& of) {
  text_table scopes{
      {"scope", "writable side", "entries", "differences", "remote listeners"},
      {}};
  for (const auto& one : items_at(of, "scopes"))
    scopes.rows.push_back({scope_at(one, "name"), side_at(one, "writable"),
                           optional_count(one, "entries"),
                           optional_count(one, "differences"),
                           optional_count(one, "remoteListeners")});
  return scopes.rows.empty() ? "" : '\n' + as_table(scopes);
}

std::string service_section(const value& status) {
  text_table services{{"namespace", "group", "service", "remote providers",
                       "Muster providers", "remote consumers", "lag"},
                      {}};
  for (const auto& one : items_at(status, "services"))
    services.rows.push_back({stringify(one, "namespace"),
                             stringify(one, "group"), stringify(one, "service"),
                             stringify(one, "remoteProviders"),
                             stringify(one, "musterProviders"),
                             optional_count(one, "remoteConsumers"),
                             stringify(one, "lagMs") + " ms"});
  if (services.rows.empty())
    return "\nNo services found.\n";
  return '\n' + as_table(services)
         + truncation(status, "services", "serviceCount",
                      "; select others with --filter");
}

std::string findings(const value& of, const std::string& title,
                     const char* list, const char* total) {
  std::string out;
  for (const auto& one : items_at(of, list)) {
    const auto subject = stringify(one, "subject");
    out += "  - " + printable(subject) + (subject.empty() ? "" : ": ")
           + printable(stringify(one, "message")) + '\n';
  }
  return out.empty() ? out
                     : '\n' + title + ":\n" + out + truncation(of, list, total);
}

std::string problem_section(const value& of) {
  return findings(of, "Not copied", "skipped", "skippedCount")
         + findings(of, "Problems", "problems", "problemCount")
         + findings(of, "The last verification has found", "differences",
                    "differenceCount");
}

std::string blocker_section(const value& status) {
  std::string out;
  for (const auto& one : strings_at(status, "blockers"))
    out += "  - " + printable(one) + '\n';
  if (!out.empty())
    return "\nThe bridge cannot be removed yet:\n" + out;
  return text_at(status, "state") == "running"
             ? "\nNothing blocks the bridge's removal.\n"
             : "";
}

/// A count that needs the operator, with the command to run. Empty for zero.
std::string pending_count(const value& status, const char* field,
                          const char* advice, const char* command) {
  if (number_at(status, field) == 0)
    return {};
  return stringify(status, field) + "; " + advice + " `musterctl bridge "
         + command + ' ' + stringify(status, "name") + '`';
}

std::string summary_lines(const value& status) {
  const auto state = stringify(status, "state");
  return labeled("Bridge", stringify(status, "name"))
         + labeled("Remote side", ascii::lower(text_at(status, "system"))
                                      + " at "
                                      + join(strings_at(status, "urls"), ", "))
         + labeled("Remote version", stringify(status, "version"))
         + labeled("State", state == "suspended"
                                ? "suspended until `musterctl resume bridges`"
                                : state)
         + labeled("Error", stringify(status, "error"))
         + labeled("Lag", stringify(status, "lagMs") + " ms")
         + provider_lines(status)
         + labeled("Remote consumers",
                   optional_count(status, "remoteConsumers"))
         + labeled("Held changes",
                   pending_count(status, "heldRemovals",
                                 "if they are intended, run", "confirm"))
         + labeled("Conflicts",
                   pending_count(status, "conflicts", "see", "conflicts"));
}

} // namespace

std::string of_status(const value& status, bool lists_services) {
  const auto& all = items_at(status, "bridges");
  if (all.empty())
    return "There are no bridges.\n";
  return join(all, "\n", [lists_services](const value& one) {
    return summary_lines(one) + scope_section(one)
           + (lists_services ? service_section(one) : "") + problem_section(one)
           + blocker_section(one);
  });
}

std::string of_report(const value& report) {
  return labeled("Remote version", stringify(report, "version"))
         + labeled("Services", stringify(report, "services"))
         + provider_lines(report) + scope_section(report)
         + problem_section(report);
}

std::string of_conflicts(const value& found) {
  text_table all{{"id", "scope", "key", "side", "kind", "time"}, {}};
  for (const auto& one : items_at(found, "conflicts"))
    all.rows.push_back({stringify(one, "id"), scope_at(one, "scope"),
                        stringify(one, "key"), side_at(one, "side"),
                        flag_at(one, "isExtra") ? "extra" : "reverted",
                        stringify(one, "time")});
  if (all.rows.empty())
    return "There are no conflicts.\n";
  return as_table(all) + truncation(found, "conflicts", "conflictCount");
}

result<std::string> content_of(const value& found) {
  const auto& all = items_at(found, "conflicts");
  if (all.empty())
    return fail(errc::not_found, "there is no conflict with this ID");
  const auto padded = text_at(all.front(), "content");
  auto bytes =
      muster::decode(base64::plain, padded.substr(0, padded.find('=')));
  if (!bytes)
    return fail(errc::data_loss, "the node sent content that is not base64");
  return std::move(*bytes);
}

} // namespace muster::ctl::bridge_text
