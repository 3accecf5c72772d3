#include "protocols/apis/nacos/http/audit_members.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::nacos {

namespace {
namespace audit_members {

using boost::asio::awaitable;
using common::json_out;
using common::json_value;

/// Records share the link between members with Raft, so they travel in parts.
constexpr std::size_t records_bytes_max = std::size_t{1} << 20U;

template <class Number = std::uint64_t>
Number number_of(const json_value& value) {
  return parse_number<Number>(value.text()).value_or(0);
}

// -- the member that is asked -------------------------------------------------

std::string problem_response(std::string_view reason,
                             std::string_view message) {
  std::string out;
  json_out(out)
      .object()
      .member("reason", reason)
      .member("message", message)
      .end();
  return out;
}

audit::question filter_in(const json_value& query) {
  const auto time = [&query](std::string_view name) {
    return wall_time{wall_time::duration{number_of<std::int64_t>(query[name])}};
  };
  audit::question filter{.user = std::string(query["user"].text()),
                         .resource = std::string(query["resource"].text()),
                         .first = time("first"),
                         .last = time("last"),
                         .size = number_of(query["count"])};
  if (const auto* operation = query.find("operation"))
    filter.operation =
        static_cast<pb::AuditRecord::Operation>(number_of<int>(*operation));
  return filter;
}

result<std::string> list_matches(audit::table& table, const json_value& query) {
  std::string response;
  json_out out(response);
  out.object().key("ids").array();
  const auto summary = audit::scan(
      table, filter_in(query), number_of(query["after"]),
      [&out](const pb::AuditRecord& record) { out.value(record.id()); });
  MUSTER_TRY(summary);
  out.end()
      .member("total", summary->total)
      .member("oldest", summary->oldest_match)
      .member("stoppedAt", summary->stopped_at.value_or(0));
  if (summary->skipped_data_writes)
    out.member("skippedDataWrites", true);
  out.end();
  return response;
}

/// Returns a prefix of the records. One that has just expired is empty.
result<std::string> read_records(audit::table& table, const json_value& ids) {
  std::string response;
  json_out out(response);
  out.object().key("records").array();
  for (const auto& id : ids.items()) {
    const auto found = table.find(number_of(id));
    MUSTER_TRY(found);
    out.value(encode(base64::url,
                     found->value_or(pb::AuditRecord{}).SerializeAsString()));
    if (response.size() >= records_bytes_max)
      break;
  }
  out.end().end();
  return response;
}

result<std::string> respond(const result<audit::table*>& table,
                            std::string_view question) {
  const auto query = common::parse_json(question);
  if (!table || !query)
    return std::unexpected(table ? query.error() : table.error());
  const auto* ids = (*query)->find("ids");
  return ids != nullptr ? read_records(**table, *ids)
                        : list_matches(**table, **query);
}

// -- the member that asks -----------------------------------------------------

/// One member's part of a search.
struct source {
  node_id id;
  missing_member status; ///< the reason is empty while it responds
  std::vector<std::uint64_t> ids = {};
  std::uint64_t total = 0;
  std::uint64_t oldest_match = 0;
  std::uint64_t stopped_at = 0; ///< the newest ID that was not scanned
  bool skipped_data_writes = false;
  std::vector<pb::AuditRecord> records = {};

  bool is_missing() const { return !status.reason.empty(); }
  void give_up(std::string_view reason, std::string_view message) {
    *this = {id, {status.address, std::string(reason), std::string(message)}};
  }
};

class cluster_search {
public:
  cluster_search(const common::context& c, const audit_dependencies& parts,
                 const audit::question& filter)
      : context_(c), parts_(parts), filter_(filter) {
    for (const auto members = c.node.members();
         const auto& member : members->all)
      sources_.push_back({member.id, {member.address(), {}, {}}});
    // All nodes must order records of the same microsecond alike.
    std::ranges::sort(sources_, {},
                      [](const source& each) { return each.status.address; });
  }

  awaitable<merged_audit_page> run() {
    co_await on_all(&cluster_search::find_matches);
    // Results end where the first member stopped scanning. Older records of
    // the others would hide the gap in that member's.
    for (const auto& each : sources_)
      after_ = std::max(after_, each.stopped_at);
    if (after_ != 0)
      co_await on_all(&cluster_search::find_matches);
    keep_page();
    co_await on_all(&cluster_search::fetch_records);
    co_return merged();
  }

private:
  using step = awaitable<result<void>> (cluster_search::*)(source&);
  using response_reader = std::function<void(const json_value&)>;

  awaitable<void> on_all(step work) {
    const common::numbered_step on_member = [this, work](std::size_t index) {
      return (this->*work)(sources_[index]);
    };
    const auto outcomes = co_await common::run_all(sources_.size(), on_member);
    for (std::size_t i = 0; i < outcomes.size(); ++i)
      if (!outcomes[i])
        sources_[i].give_up("failed", outcomes[i].error().message);
  }

  awaitable<result<std::string>> exchange(node_id member, std::string query) {
    if (member == context_.node.members()->self) {
      const auto start = [this, &query](auto done) {
        audit_question_handler(parts_.log)(query, std::move(done));
      };
      co_return co_await common::wait_for<std::string>(start);
    }
    // A silent member must not use up the time for the others' records.
    constexpr milliseconds timeout{5'000};
    const api::request_meta meta{context_.request.meta.trace,
                                 context_.node.time().steady() + timeout};
    auto responses = co_await common::ask_members(
        context_.node, meta, common::question_about(audit_topic, query),
        member);
    MUSTER_CO_TRY(responses);
    if (!responses->answers.empty())
      co_return std::move(responses->answers.front());
    if (responses->silent.empty())
      co_return problem_response("down", "the member is down");
    co_return problem_response(
        "no-response", "the member did not respond, or its release is too old "
                       "for this search");
  }

  awaitable<result<void>> query_member(source& from, std::string query,
                                       const response_reader& read) {
    const auto text = co_await exchange(from.id, std::move(query));
    MUSTER_CO_TRY(text);
    const auto response = common::parse_json(*text);
    MUSTER_CO_TRY(response);
    if (const auto* reason = (*response)->find("reason"))
      from.give_up(reason->text(), (**response)["message"].text());
    else
      read(**response);
    co_return result<void>{};
  }

  awaitable<result<void>> find_matches(source& from) {
    if (after_ != 0 && (from.total == 0 || from.oldest_match > after_))
      co_return result<void>{};
    std::string query;
    json_out out(query);
    out.object()
        .member("user", filter_.user)
        .member("resource", filter_.resource)
        .member("first", filter_.first.time_since_epoch().count())
        .member("last", filter_.last.time_since_epoch().count())
        .member("count", filter_.skipped + filter_.size)
        .member("after", after_);
    if (const auto operation = filter_.operation)
      out.member("operation", static_cast<int>(*operation));
    out.end();
    const response_reader read = [&from](const json_value& response) {
      from.total = number_of(response["total"]);
      from.oldest_match = number_of(response["oldest"]);
      from.stopped_at = number_of(response["stoppedAt"]);
      from.skipped_data_writes = response.find("skippedDataWrites") != nullptr;
      from.ids.clear();
      for (const auto& id : response["ids"].items())
        from.ids.push_back(number_of(id));
    };
    co_return co_await query_member(from, std::move(query), read);
  }

  /// Leaves each source with the IDs that it contributes to the page.
  void keep_page() {
    using match = std::pair<std::uint64_t, source*>;
    std::vector<match> matches;
    for (auto& each : sources_)
      for (const auto id : std::exchange(each.ids, {}))
        matches.emplace_back(id, &each);
    std::ranges::stable_sort(matches, std::greater{}, &match::first);
    const auto end = std::min(matches.size(), filter_.skipped + filter_.size);
    for (auto i = filter_.skipped; i < end; ++i)
      matches[i].second->ids.push_back(matches[i].first);
  }

  awaitable<result<void>> fetch_records(source& from) {
    const response_reader read = [&from](const json_value& response) {
      const auto records = response["records"].items();
      const auto add = [&from](const json_value& text) {
        const auto bytes = decode(base64::url, text.text());
        return bytes && from.records.emplace_back().ParseFromString(*bytes);
      };
      if (records.empty() || !std::ranges::all_of(records, add))
        from.give_up("failed", "cannot parse the member's records");
    };
    result<void> outcome;
    while (outcome && from.records.size() < from.ids.size()) {
      std::string query;
      json_out out(query);
      out.object()
          .key("ids")
          .values(std::span(from.ids).subspan(from.records.size()))
          .end();
      outcome = co_await query_member(from, std::move(query), read);
    }
    co_return outcome;
  }

  merged_audit_page merged() {
    merged_audit_page page;
    page.complete = after_ == 0;
    for (auto& each : sources_) {
      page.total += each.total;
      if (each.skipped_data_writes)
        page.complete = false;
      if (each.is_missing())
        page.missing.push_back(each.status);
      for (auto& record : each.records)
        if (record.id() != 0)
          page.records.push_back({each.status.address, std::move(record)});
    }
    std::ranges::stable_sort(
        page.records, std::greater{},
        [](const member_record& row) { return row.record.id(); });
    return page;
  }

  const common::context& context_;
  const audit_dependencies& parts_;
  const audit::question& filter_;
  std::vector<source> sources_;
  std::uint64_t after_ = 0; ///< only greater IDs count
};

} // namespace audit_members
} // namespace

boost::asio::awaitable<merged_audit_page>
search_all_members(const common::context& c, const audit_dependencies& deps,
                   const audit::question& filter) {
  audit_members::cluster_search running(c, deps, filter);
  co_return co_await running.run();
}

api::question_handler
audit_question_handler(std::shared_ptr<audit::recorder> log) {
  using audit_members::problem_response;
  // Errors are responses too, because the asking member gets no other's text.
  return [recorder =
              std::move(log)](std::string question,
                              std::function<void(result<std::string>)> done) {
    if (!recorder)
      return done(problem_response(
          "disabled", "the member keeps no audit log; set audit.enabled=true"));
    recorder->read([query = std::move(question), send = std::move(done)](
                       const result<audit::table*>& records) {
      auto response = audit_members::respond(records, query);
      send(response ? std::move(*response)
                    : problem_response("failed", response.error().message));
    });
  };
}

} // namespace muster::nacos
