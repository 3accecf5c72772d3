#include "protocols/apis/nacos/http/audit.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/audit/search.hpp"
#include "actors/core/base/utc_text.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/audit_members.hpp"
#include "protocols/apis/nacos/http/calls.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::nacos {

namespace {
namespace audit_api {

using common::json_out;
using http::response;
using record = pb::AuditRecord;

constexpr std::size_t page_size_default = 20;
constexpr std::size_t page_size_max = 1'000;

struct operation_name {
  std::string_view name;
  std::string_view letter; ///< as in Nacos' history
  record::Operation value;
};
constexpr std::array operations{
    operation_name{"CREATE", "I", record::CREATE},
    operation_name{"UPDATE", "U", record::UPDATE},
    operation_name{"DELETE", "D", record::DELETE},
    operation_name{"LOGIN", "LOGIN", record::LOGIN},
    operation_name{"READ", "READ", record::READ},
};

std::string_view name_of(record::Operation operation) {
  const auto* found =
      std::ranges::find(operations, operation, &operation_name::value);
  return found != operations.end() ? found->name : std::string_view{};
}

std::string_view name_of(record::Subject subject) {
  switch (subject) {
  case record::CONFIG:
    return "config";
  case record::NAMING:
    return "naming";
  case record::ACCOUNTS:
    return "auth";
  default:
    return "other";
  }
}

std::string_view name_of(record::Outcome outcome) {
  switch (outcome) {
  case record::DONE:
    return "SUCCESS";
  case record::DENIED:
    return "DENIED";
  default:
    return "FAILED";
  }
}

/// Formats a time like `2026-01-31 10:00:00`, in UTC.
std::string shown_time(std::uint64_t unix_ms) {
  return utc_text(unix_ms).substr(0, 19).replace(10, 1, " ");
}

void write(json_out& out, const record& one, std::string_view member = {}) {
  out.object();
  if (!member.empty())
    out.member("member", member);
  out.member("id", one.id())
      .member("operationType", name_of(one.operation()))
      .member("resourceType", name_of(one.subject()))
      .member("resourceName", one.resource())
      .member("operator", one.user())
      .member("operatorIp", one.address())
      .member("claimedAddress", one.claimed_address())
      .member("result", name_of(one.outcome()))
      .member("code", one.code())
      .member("request", one.request())
      .member("detail", one.detail())
      .member("requestId", one.request_id())
      .member("traceId", one.trace_id())
      .member("count", std::max(1U, one.count()))
      .member("createdTime", shown_time(one.time_ms()))
      .end();
}

/// Parses a time like `2026-01-31 10:00:00`, in UTC.
std::optional<wall_time> parse_time(std::string_view text) {
  constexpr std::string_view shape = "dddd-dd-dd dd:dd:dd";
  if (text.size() != shape.size())
    return std::nullopt;
  std::array<int, 6> parts{};
  std::size_t at = 0;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    const bool is_digit = text[i] >= '0' && text[i] <= '9';
    if (shape[i] == 'd'
            ? !is_digit
            : text[i] != shape[i] && !(shape[i] == ' ' && text[i] == 'T'))
      return std::nullopt;
    if (is_digit)
      parts[at] = parts[at] * 10 + (text[i] - '0');
    else
      ++at;
  }
  using namespace std::chrono;
  const year_month_day date{year{parts[0]},
                            month{static_cast<unsigned>(parts[1])},
                            day{static_cast<unsigned>(parts[2])}};
  if (!date.ok() || parts[3] > 23 || parts[4] > 59 || parts[5] > 59)
    return std::nullopt;
  return wall_time{sys_days{date} + hours{parts[3]} + minutes{parts[4]}
                   + seconds{parts[5]}};
}

/// `rest` is added to a time that is given with a precision of seconds.
or_error<void> read_time(const common::params& params, std::string_view name,
                         wall_time& into, milliseconds rest = {}) {
  const auto text = trim(params.get(name));
  if (text.empty())
    return {};
  if (const auto ms = parse_number<std::int64_t>(text)) {
    into = wall_time{milliseconds{*ms}};
    return {};
  }
  const auto when = parse_time(text);
  if (!when)
    return refuse(invalid(std::string(name) + ": '" + std::string(text)
                          + "' must be a time such as 2026-01-31 10:00:00, or "
                            "milliseconds since 1970"));
  into = *when + rest;
  return {};
}

or_error<std::size_t> read_count(const common::params& params,
                                 std::string_view name, std::size_t usual,
                                 std::size_t highest) {
  const auto text = trim(params.get(name));
  if (text.empty())
    return usual;
  const auto value = parse_number<std::uint64_t>(text);
  if (!value || *value < 1 || *value > highest)
    return refuse(invalid(std::string(name) + ": '" + std::string(text)
                          + "' must be a number from 1 to "
                          + std::to_string(highest)));
  return static_cast<std::size_t>(*value);
}

or_error<void> read_operation(const common::params& params,
                              audit::question& into) {
  const auto text = trim(params.get("operationType"));
  if (text.empty())
    return {};
  for (const auto& one : operations)
    if (http::equal_ignoring_case(text, one.name)
        || http::equal_ignoring_case(text, one.letter)) {
      into.operation = one.value;
      return {};
    }
  return refuse(invalid("operationType: '" + std::string(text)
                        + "' must be CREATE, UPDATE, DELETE, LOGIN or READ"));
}

struct asked_page {
  audit::question what;
  std::size_t number = 1;
  bool of_all_members = false;
};

or_error<asked_page> read_question(const common::params& params) {
  asked_page out;
  auto& what = out.what;
  const auto number = read_count(params, "pageNo", 1, what.seen_max);
  MUSTER_TRY(number);
  const auto size =
      read_count(params, "pageSize", page_size_default, page_size_max);
  MUSTER_TRY(size);
  const auto aggregation = trim(params.get("aggregation"));
  out.of_all_members = http::equal_ignoring_case(aggregation, "true");
  if (!out.of_all_members && !aggregation.empty()
      && !http::equal_ignoring_case(aggregation, "false"))
    return refuse(invalid("aggregation: '" + std::string(aggregation)
                          + "' must be true or false"));
  out.number = *number;
  what.size = *size;
  what.skipped = (*number - 1) * *size;
  what.user = trim(params.get("operator"));
  what.resource = trim(params.get("resource"));
  MUSTER_TRY(read_operation(params, what));
  MUSTER_TRY(read_time(params, "startTime", what.first));
  // The range includes the whole last second.
  MUSTER_TRY(read_time(params, "endTime", what.last, milliseconds{999}));
  return out;
}

void write_items(json_out& out, const audit::page& found) {
  out.key("pageItems").array();
  for (const auto& row : found.records)
    write(out, row);
  out.end();
}

void write_items(json_out& out, const merged_audit_page& found) {
  out.key("missingMembers").array();
  for (const auto& member : found.missing)
    out.object()
        .member("address", member.address)
        .member("reason", member.reason)
        .member("message", member.message)
        .end();
  out.end().key("pageItems").array();
  for (const auto& row : found.records)
    write(out, row.record, row.member);
  out.end();
}

template <class Page>
response page_reply(const asked_page& asked, const Page& found) {
  std::string data;
  json_out out(data);
  const auto size = asked.what.size;
  out.object()
      .member("totalCount", found.total)
      .member("pageNumber", asked.number)
      .member("pagesAvailable", (found.total + size - 1) / size)
      .member("complete", found.complete);
  write_items(out, found);
  out.end();
  return envelope(data);
}

/// Runs `look` on the audit table, on the thread that is allowed to read files.
template <class T, class Look>
awaitable<result<T>> look_up(const context& c, Look look) {
  const auto log = c.dependencies<audit_dependencies>().log;
  if (!log)
    co_return fail(errc::failed_precondition,
                   "this node keeps no audit log; set audit.enabled=true");
  auto start = [log, look = std::move(look)](auto then) mutable {
    log->read([look = std::move(look),
               then = std::move(then)](result<audit::table*> table) mutable {
      then(table ? look(**table) : std::unexpected(std::move(table.error())));
    });
  };
  co_return co_await common::wait_for<T>(std::move(start));
}

handled audit_list(context& c) {
  const auto asked = read_question(c.request.params());
  MUSTER_CO_TRY(asked);
  if (asked->of_all_members) {
    const auto merged = co_await search_all_members(
        c, c.dependencies<audit_dependencies>(), asked->what);
    co_return page_reply(*asked, merged);
  }
  auto look = [what = asked->what](audit::table& in) {
    return audit::search(in, what);
  };
  const auto found = co_await look_up<audit::page>(c, std::move(look));
  MUSTER_CO_TRY(found);
  co_return page_reply(*asked, *found);
}

handled audit_get(context& c) {
  const auto text = c.request.path_value("id");
  const auto id = parse_number<std::uint64_t>(text);
  if (!id)
    co_return refuse(
        invalid("id: '" + std::string(text) + "' is not a number"));
  auto look = [id = *id](audit::table& in) { return in.find(id); };
  const auto found =
      co_await look_up<std::optional<record>>(c, std::move(look));
  MUSTER_CO_TRY(found);
  if (!*found)
    co_return refuse({404, wire_code::resource_not_found,
                      "this node has no record " + std::string(text)});
  std::string data;
  json_out out(data);
  write(out, **found);
  co_return envelope(data);
}

handled audit_stats(context& c) {
  using counts = std::pair<pb::AuditCounts, pb::AuditCounts>;
  const auto today =
      std::chrono::floor<std::chrono::days>(c.node.time().wall());
  auto look = [today](audit::table& in) -> result<counts> {
    auto all = in.count({});
    MUSTER_TRY(all);
    auto since = in.count(today);
    MUSTER_TRY(since);
    return counts{std::move(*all), std::move(*since)};
  };
  const auto found = co_await look_up<counts>(c, std::move(look));
  MUSTER_CO_TRY(found);
  std::string data;
  json_out(data)
      .object()
      .member("totalOperations", found->first.all())
      .member("todayOperations", found->second.all())
      .member("configChanges", found->first.config_changes())
      .member("authChanges", found->first.account_changes())
      .end();
  co_return envelope(data);
}

constexpr common::permission may_read{common::scope::accounts,
                                      common::action::read,
                                      common::resource::fixed, "console/audit"};

constexpr common::route table[] = {
    on_get("/v3/console/audit/logs", may_read, &serve<audit_list>),
    on_get("/v3/console/audit/logs/{id}", may_read, &serve<audit_get>),
    on_get("/v3/console/audit/stats", may_read, &serve<audit_stats>),
};

} // namespace audit_api
} // namespace

common::product audit_product(std::shared_ptr<const audit_dependencies> deps,
                              std::string context_path) {
  return product_beside(audit_api::table, std::move(deps),
                        std::move(context_path));
}

} // namespace muster::nacos
