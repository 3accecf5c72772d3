#include "tools/musterctl/cluster/status_report.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/cluster/leaderless.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace status_parts {

namespace json = boost::json;

/// Where the package installs the manual.
constexpr const char* manual_folder = "/usr/share/doc/muster/";

/// Null if that member did not respond.
json::value metrics_of(const json::value& status, const std::string& address) {
  for (const auto& each : items_at(status, "figures"))
    if (stringify(each, "address") == address)
      return each;
  return nullptr;
}

bool is_positive(const json::value& of, const char* name) {
  const auto& value = value_at(of, name);
  return value.is_number() && value.to_number<double>() > 0;
}

/// Why a member is unfit, or "".
std::string unfit_cause(const json::value& metrics) {
  return stringify(value_at(metrics, "fitness"), "cause");
}

/// The status has `memberList` only while a member is unfit.
bool is_drained(const json::value& status, const std::string& address) {
  return std::ranges::any_of(
      items_at(value_at(status, "memberList"), "members"),
      [&](const json::value& row) {
        return stringify(row, "address") == address && flag_at(row, "drained");
      });
}

json::array members_in(const json::value& status) {
  auto all = items_at(status, "members");
  std::sort(
      all.begin(), all.end(), [](const json::value& a, const json::value& b) {
        return natural_less(stringify(a, "address"), stringify(b, "address"));
      });
  json::array out;
  for (const auto& each : all) {
    const auto metrics = metrics_of(status, stringify(each, "address"));
    json::object row{{"address", value_at(each, "address")},
                     {"state", value_at(each, "state")},
                     {"version", value_at(each, "version")},
                     {"leaderCount", nullptr}};
    if (const auto zone = stringify(each, "zone"); !zone.empty())
      row["zone"] = zone;
    if (!metrics.is_null())
      row["leaderCount"] = items_at(metrics, "leads").size();
    if (const auto cause = unfit_cause(metrics); !cause.empty())
      row["unfit"] = cause;
    out.push_back(std::move(row));
  }
  return out;
}

void add_member_warnings(const json::value& status, const json::array& members,
                         json::array& out) {
  std::set<std::string> versions;
  for (const auto& each : members) {
    const auto address = stringify(each, "address");
    const auto state = stringify(each, "state");
    const auto metrics = metrics_of(status, address);
    const auto add = [&](const std::string& what) {
      out.emplace_back(("member " + address + ' ').append(what));
    };
    // An unfit member is listed as STARTING, and reports the real reason.
    const bool is_unfit = state == "STARTING" && !unfit_cause(metrics).empty();
    if (!unfit_cause(metrics).empty() && is_drained(status, address))
      add("is drained already, so do not drain it again; after the repair, "
          "run 'musterctl member add "
          + address + "'");
    else if (state != "UP" && !is_unfit)
      add(state == "ISOLATION" ? "is draining or leaving" : "is " + state);
    else if (metrics.is_null())
      add("did not respond");
    if (is_positive(metrics, "storageStopped"))
      add("cannot write to its disk");
    if (is_positive(metrics, "rebuilding"))
      add("is rebuilding a partition");
    if (is_positive(metrics, "auditLost"))
      add("has lost audit records");
    if (const auto version = stringify(each, "version"); !version.empty())
      versions.insert(version);
  }
  if (versions.size() > 1)
    out.emplace_back("members run different versions; finish the upgrade");
  if (members.size() == 2)
    out.emplace_back("with 2 members, writes stop if one fails; add a third");
}

using broken_link = std::pair<std::string, std::string>;

/// Pairs of members that both respond to the asked node, but not to each other.
/// An unfit member is left out, because it may not know a new member yet.
std::set<broken_link> broken_links(const json::value& status) {
  std::set<broken_link> out;
  for (const auto& member : items_at(status, "figures"))
    for (const auto& each : items_at(member, "unreachable")) {
      const std::string one = stringify(member, "address");
      const std::string other = stringify(each);
      if (const auto peer = metrics_of(status, other);
          !peer.is_null() && unfit_cause(peer).empty()
          && unfit_cause(member).empty())
        out.emplace(std::min(one, other), std::max(one, other));
    }
  return out;
}

void add_reported_warnings(const json::value& status, json::array& out) {
  std::set<std::string> seen;
  for (const auto& member : items_at(status, "figures"))
    for (const auto& each : items_at(member, "warnings"))
      seen.insert(stringify(each, "message"));
  for (const auto& text : seen)
    out.emplace_back(text);
}

/// Maps each warning's text to its page, because `warnings` was released as a
/// list of texts. Older nodes name no pages.
json::object runbooks_in(const json::value& status,
                         const json::array& warnings) {
  json::object out;
  for (const auto& warning : warnings)
    out[text_at(warning)] =
        "troubleshooting/warnings.md#warnings-without-a-code";
  for (const auto& member : items_at(status, "figures"))
    for (const auto& warning : items_at(member, "warnings"))
      if (const auto page = text_at(warning, "runbook"); !page.empty())
        out[text_at(warning, "message")] = page;
      else
        out.erase(text_at(warning, "message"));
  return out;
}

/// An unfit member may have missed the election of a leader that is running.
std::set<std::size_t> leaderless_in(const json::value& status) {
  const auto& reports = items_at(status, "figures");
  const auto is_led = [&reports](const json::value& partition) {
    return std::ranges::any_of(reports, [&](const json::value& report) {
      return std::ranges::count(items_at(report, "leads"), partition) != 0;
    });
  };
  std::set<std::size_t> out;
  for (const auto& report : reports)
    for (const auto& number : items_at(report, "leaderless"))
      if (number.is_int64() && (unfit_cause(report).empty() || !is_led(number)))
        out.insert(static_cast<std::size_t>(number.get_int64()));
  return out;
}

/// What to rule out before a recovery, which can lose writes.
const char* first_check(std::size_t members, std::size_t responses) {
  if (members > 1 && responses == 1)
    return ". This node reaches no other member, so first check with --node "
           "whether they work without it";
  if (responses == members)
    return ". All members respond, so first check again in a few seconds, "
           "because an election may be in progress";
  return "";
}

std::string leaderless_warning(const std::set<std::size_t>& partitions,
                               std::size_t members, std::size_t responses) {
  return "partitions without a leader: "
         + cluster::ranges_of({partitions.begin(), partitions.end()})
         + first_check(members, responses)
         + ". Start or reconnect their members. If a majority's disks are "
           "lost, stop a survivor and run `musterd --recovery-report` there";
}

json::array warnings_in(const status_sources& from,
                        const json::array& members) {
  json::array out;
  add_member_warnings(from.status, members, out);
  add_reported_warnings(from.status, out);
  for (const auto& [one, other] : broken_links(from.status)) {
    const auto fault = ("members " + one).append(" and ").append(other)
                       + " cannot reach each other";
    // Members that relay their traffic have reported the link themselves.
    if (std::ranges::none_of(out, [&](const json::value& warning) {
          return stringify(warning).starts_with(fault);
        }))
      out.emplace_back(
          fault + "; check the network and the certificates between them");
  }
  if (const auto leaderless = leaderless_in(from.status); !leaderless.empty())
    out.emplace_back(leaderless_warning(
        leaderless, members.size(), items_at(from.status, "figures").size()));
  if (is_positive(from.status, "servicesDown"))
    out.emplace_back("services without a healthy instance: "
                     + stringify(from.status, "servicesDown"));
  if (std::ranges::any_of(
          items_at(from.status, "figures"),
          [](const auto& each) { return is_positive(each, "zoneDependent"); }))
    out.emplace_back("the loss of one zone would stop some partitions; add "
                     "members in other zones");
  // The versions that have this field report the same as members' warnings.
  const bool has_links_reported =
      !value_at(from.federation, "suspended").is_null();
  for (const auto* source : {&from.federation, &from.exposure})
    if (source != &from.federation || !has_links_reported)
      for (const auto& each : items_at(*source, "warnings"))
        out.push_back(each);
  return out;
}

/// How many more members can fail, whichever they are, before a partition loses
/// its majority. Null if the node does not report the voters.
json::value failure_tolerance(const json::value& status,
                              const json::array& members) {
  const auto& figures = items_at(status, "figures");
  if (std::ranges::none_of(figures, [](const json::value& each) {
        return value_at(each, "voters").is_array();
      }))
    return nullptr;
  // The members may be up, but unable to reach each other.
  if (!leaderless_in(status).empty())
    return 0;
  std::set<std::string> working;
  for (const auto& each : members) {
    auto address = stringify(each, "address");
    const auto state = stringify(each, "state");
    const auto metrics = metrics_of(status, address);
    if ((state == "UP" || state == "ISOLATION") && !metrics.is_null()
        && unfit_cause(metrics).empty()
        && !is_positive(metrics, "storageStopped"))
      working.insert(std::move(address));
  }
  auto fewest = static_cast<std::int64_t>(members.size());
  const auto broken = broken_links(status);
  std::set<std::string> reported;
  for (const auto& member : figures)
    for (const auto& group : items_at(member, "voters")) {
      const auto& voters = items_at(group, "voters");
      const auto up = std::ranges::count_if(voters, [&](const json::value& v) {
        return working.contains(stringify(v));
      });
      const auto votes = [&](const std::string& address) {
        return std::ranges::any_of(voters, [&](const json::value& v) {
          return stringify(v) == address;
        });
      };
      // A majority may need both ends of a broken link.
      const auto cut = std::ranges::count_if(broken, [&](const auto& link) {
        return votes(link.first) && votes(link.second);
      });
      const auto majority = static_cast<std::int64_t>(voters.size() / 2 + 1);
      fewest = std::min<std::int64_t>(fewest, up - cut - majority);
      reported.insert(stringify(group, "partition"));
    }
  const bool has_all =
      std::to_string(reported.size()) == stringify(status, "partitions");
  return has_all ? std::max<std::int64_t>(fewest, 0) : 0;
}

/// `columns`: the heading and the field of each.
std::string
table_of(const json::value& rows,
         const std::vector<std::pair<const char*, const char*>>& columns) {
  text_table table;
  for (const auto& column : columns)
    table.names.emplace_back(column.first);
  for (const auto& each : items_at(rows)) {
    auto& row = table.rows.emplace_back();
    for (const auto& column : columns) {
      const auto text = stringify(each, column.second);
      row.push_back(text.empty() ? "-" : text);
    }
  }
  return table.rows.empty() ? "" : '\n' + as_table(table);
}

} // namespace status_parts
} // namespace

boost::json::object status_report(const status_sources& from) {
  const auto members = status_parts::members_in(from.status);
  boost::json::object out{{"node", from.node},
                          {"ready", stringify(from.health, "status") == "UP"},
                          {"notReadyReason", value_at(from.health, "message")},
                          {"securityMode", value_at(from.exposure, "mode")}};
  for (const auto* name : {"partitions", "configs", "services", "instances"})
    out[name] = value_at(from.status, name);
  out["failureTolerance"] =
      status_parts::failure_tolerance(from.status, members);
  out["members"] = members;
  if (!from.federation.is_null())
    out["links"] = value_at(from.federation, "links");
  out["apis"] = value_at(from.exposure, "apis");
  const auto warnings = status_parts::warnings_in(from, members);
  out["warnings"] = warnings;
  if (auto pages = status_parts::runbooks_in(from.status, warnings);
      !pages.empty())
    out["runbooks"] = std::move(pages);
  return out;
}

std::string status_text(const boost::json::value& report) {
  const auto field = [&](const char* name) {
    const auto text = printable(stringify(report, name));
    return text.empty() ? "unknown" : text;
  };
  const auto& members = value_at(report, "members");
  std::vector<std::pair<const char*, const char*>> columns{
      {"member", "address"},
      {"state", "state"},
      {"version", "version"},
      {"partitions led", "leaderCount"}};
  if (std::ranges::any_of(items_at(members), [](const auto& each) {
        return !stringify(each, "zone").empty();
      }))
    columns.emplace_back("zone", "zone");
  if (std::ranges::any_of(items_at(members), [](const auto& each) {
        return !stringify(each, "unfit").empty();
      }))
    columns.emplace_back("unfit", "unfit");
  auto tolerance = field("failureTolerance");
  if (tolerance != "unknown")
    tolerance += tolerance == "1" ? " more node" : " more nodes";
  auto out =
      "Node:           " + field("node") + "\nHealth:         "
      + (field("ready") == "true" ? "ready"
                                  : "not ready: " + field("notReadyReason"))
      + "\nSecurity mode:  " + field("securityMode")
      + "\nPartitions:     " + field("partitions")
      + "\nCan fail:       " + tolerance + "\nData:           configs "
      + field("configs") + ", services " + field("services") + ", instances "
      + field("instances") + '\n' + status_parts::table_of(members, columns)
      + status_parts::table_of(
          value_at(report, "links"),
          {{"link", "name"}, {"state", "state"}, {"lag in ms", "lagMs"}})
      + status_parts::table_of(value_at(report, "apis"),
                               {{"API", "name"},
                                {"address", "address"},
                                {"TLS", "tls"},
                                {"authentication", "authentication"}});
  const auto& warnings = items_at(report, "warnings");
  if (!warnings.empty())
    out += "\nWarnings:\n";
  for (const auto& each : warnings) {
    out += "  - " + printable(stringify(each)) + '\n';
    if (const auto page = text_at(report, {"runbooks", text_at(each)});
        !page.empty())
      out.append("    See ")
          .append(status_parts::manual_folder)
          .append(printable(page))
          .append("\n");
  }
  return out;
}

} // namespace muster::ctl
