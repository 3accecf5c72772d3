#include <array>
#include <functional>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/apollo/access/routes.hpp"
#include "protocols/base/async/wait_for.hpp"

namespace muster::apollo {

namespace {
namespace audit_api {

using model::apollo::lower;
using record = pb::AuditRecord;
/// Runs on the thread that is allowed to read the audit log's files.
using search = std::function<result<json::array>(audit::table&)>;
using record_test = std::function<bool(const record&)>;

/// Like Apollo's own log, this shows completed changes but not failed attempts.
bool is_shown(const record& one) {
  return one.outcome() == record::DONE
         && one.request().contains(" " APOLLO_V1 "/");
}

std::string type_of(const record& one) {
  return model::apollo::upper(audit::name_of(one.operation()));
}

/// Each request has one record, which serves as its trace and its only span.
json::object entry_of(const record& one) {
  const auto id = std::to_string(one.id());
  return {{"id", one.id()},
          {"traceId", id},
          {"spanId", id},
          {"operator", one.user()},
          {"opType", type_of(one)},
          {"opName", one.request()},
          {"description",
           one.resource() + (one.detail().empty() ? "" : " " + one.detail())},
          {"happenedTime", date_text(one.time_ms())}};
}

awaitable<step> look_up(call& in, search look) {
  auto start = [log = in.shared.audit, find = std::move(look)](auto then) {
    log->read([find, tell = std::move(then)](
                  const result<audit::table*>& table) mutable {
      tell(table ? find(**table) : std::unexpected(table.error()));
    });
  };
  const auto found = co_await common::wait_for<json::array>(std::move(start));
  MUSTER_CO_TRY(found);
  co_return ok(*found);
}

step in_the_log(call& in, search look) {
  in.require(in.shared.audit != nullptr,
             "this node keeps no audit log; set audit.enabled=true");
  return step::later(
      [find = std::move(look)](call& at) { return look_up(at, find); });
}

wall_time time_in(call& in, std::string_view name, wall_time otherwise) {
  const auto ms = parse_timestamp_param(in, name, in.query(name));
  return ms ? wall_time{milliseconds{static_cast<std::int64_t>(*ms)}}
            : otherwise;
}

/// Returns the newest records first.
step page_of(call& in, const record_test& fits) {
  constexpr std::size_t size_max = 1'000;
  constexpr std::size_t seen_max = 100'000;
  const auto window = in.paging(10);
  in.require(window.size <= size_max, "size must be at most 1000");
  const auto first = time_in(in, "startDate", {});
  const auto last = time_in(in, "endDate", wall_time::max());
  return in_the_log(in, [=](audit::table& log) -> result<json::array> {
    json::array out;
    auto to_skip = std::uint64_t{window.page} * window.size;
    std::size_t seen = 0;
    const auto done = log.visit(first, last, [&](const record& one) {
      if (is_shown(one) && fits(one)) {
        if (to_skip > 0)
          --to_skip;
        else
          out.push_back(entry_of(one));
      }
      return out.size() < window.size && ++seen < seen_max;
    });
    MUSTER_TRY(done);
    if (seen == seen_max)
      return fail(errc::invalid_argument,
                  "searched 100000 audit records without filling this page; "
                  "narrow the search with startDate or endDate");
    return out;
  });
}

step properties(call& in) {
  return ok(json::object{{"enabled", in.shared.audit != nullptr}});
}

step list_entries(call& in) {
  return page_of(in, [](const record&) { return true; });
}

step list_by_name(call& in) {
  const auto name = in.required("opName");
  in.require(name.contains(" " APOLLO_V1 "/"),
             "Muster's audit log names an operation by its method and route, "
             "as in POST /openapi/v1/apps");
  return page_of(in,
                 [name](const record& one) { return one.request() == name; });
}

step search_entries(call& in) {
  return page_of(in, [word = lower(in.required("query"))](const record& one) {
    return lower(one.request()).contains(word)
           || lower(type_of(one)).contains(word)
           || lower(one.user()).contains(word);
  });
}

step show_trace(call& in) {
  const auto id = parse_number<std::uint64_t>(in.required("traceId"));
  return in_the_log(in, [id](audit::table& log) -> result<json::array> {
    json::array out;
    if (!id)
      return out;
    const auto found = log.find(*id);
    MUSTER_TRY(found);
    if (const auto& one = *found; one && is_shown(*one))
      out.push_back(json::object{{"logDTO", entry_of(*one)}});
    return out;
  });
}

step list_field_changes(call& /*in*/) {
  return fail(errc::invalid_argument,
              "Muster's audit log does not record field values; for item "
              "values, see the commits of the namespace");
}

#define AUDIT APOLLO_V1 "/apollo/audit"

using enum audience;
using enum http::method;

constexpr std::array rows{
    row<properties, any_caller, people>(get, AUDIT "/properties"),
    row<list_entries, right::super_admin, people>(get, AUDIT "/logs"),
    row<list_by_name, right::super_admin, people>(get, AUDIT "/logs/opName"),
    row<search_entries, right::super_admin, people>(
        get, AUDIT "/logs/by-name-or-type-or-operator"),
    row<show_trace, right::super_admin, people>(get, AUDIT "/trace"),
    row<list_field_changes, right::super_admin, people>(
        get, AUDIT "/logs/dataInfluences/field"),
};

} // namespace audit_api
} // namespace

std::span<const common::route> audit_routes() {
  return audit_api::rows;
}

} // namespace muster::apollo
