#include "protocols/apis/nacos/clients/survey.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>

#include "protocols/apis/nacos/codec/client_caches.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/topology.hpp"
#include "protocols/apis/nacos/http/watchers.hpp"
#include "protocols/apis/nacos/udp/pusher.hpp"
#include "protocols/base/async/ask_each.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/base/async/worker_loop.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::nacos::clients {

namespace {

namespace asio = boost::asio;
using stream_rows = std::vector<api::client_row>;

/// Leaves capacity for other requests within the thread's limit on open asks.
constexpr std::size_t asked_at_once = 256;
constexpr std::size_t watches_max = 200'000;
/// Both are shorter than the timeout of the requesting member.
constexpr milliseconds cache_wait{1'500};
constexpr milliseconds survey_wait{2'500};

/// Collects one node's results during a survey.
class findings {
public:
  explicit findings(const pb::WatchersAsked& asked) : asked_(asked) {}

  const pb::WatchersAsked& question() const { return asked_; }
  bool wants(std::string_view ip, std::string_view id) const {
    return (asked_.ip().empty() || asked_.ip() == ip)
           && (asked_.client_id().empty() || asked_.client_id() == id);
  }
  bool is_full() const { return watches_ > watches_max; }

  pb::Watcher& add(std::string_view ip) {
    auto& one = *found_.add_all();
    one.set_ip(std::string(ip));
    return one;
  }

  pb::Watcher& add(const api::client_row& row) {
    auto& one = add(row.info.client_ip);
    one.set_client_id(row.info.connection_id);
    one.set_port(parse_number<std::uint16_t>(row.remote_port).value_or(0));
    one.set_app(row.info.app);
    one.set_agent(row.info.version);
    one.set_has_stream(true);
    one.set_active_ms(to_unix_ms(row.active));
    add_labels(row.info, one);
    return one;
  }

  void add_labels(const api::client_info& info, pb::Watcher& watcher) const {
    if (!asked_.with_labels())
      return;
    watcher.set_app(info.app);
    watcher.set_agent(info.version);
    for (const auto& [name, value] : info.labels) {
      auto& label = *watcher.add_labels();
      label.set_name(name);
      label.set_value(value);
    }
  }

  void add_watch(pb::Watcher& of, const key_view& key,
                 std::string_view detail) {
    if (++watches_ > watches_max)
      return;
    auto& watch = *of.add_watches();
    *watch.mutable_name() = name_of(key);
    watch.set_detail(std::string(detail));
  }

  result<pb::Watchers> take() {
    if (is_full())
      return fail(errc::resource_exhausted,
                  "more than " + std::to_string(watches_max)
                      + " watches on one node match; narrow the query");
    return std::move(found_);
  }

private:
  const pb::WatchersAsked& asked_;
  pb::Watchers found_;
  std::size_t watches_ = 0;
};

bool fits(const pb::WatchedName& wanted, const key_view& key) {
  return wanted.name().empty() || key_of(wanted) == key;
}

bool is_of_module(const api::client_row& row, std::string_view name) {
  return std::ranges::any_of(row.info.labels, [name](const auto& label) {
    return label.first == "module" && label.second == name;
  });
}

void add_polls(const watchers& from, findings& found) {
  for (const auto& poll : from.polls()) {
    if (found.is_full() || !found.wants(poll->ip, {}))
      continue;
    for (const auto& item : poll->items) {
      const key_view key{space_or_public(item.tenant), item.group,
                         item.data_id};
      if (!fits(found.question().config(), key))
        continue;
      auto& watcher = found.add(poll->ip);
      found.add_watch(watcher, key, item.md5);
      if (poll->labels)
        found.add_labels(*poll->labels, watcher);
    }
  }
}

awaitable<void> add_pushed(udp::pusher& pushes, findings& found) {
  const auto start = [&pushes](auto done) { pushes.list(std::move(done)); };
  const auto all =
      co_await common::wait_for<std::vector<udp::subscriber>>(start);
  for (const auto& each : *all) {
    const auto ip = each.client.address().to_string();
    const auto id = http_client_id(ip, each.client.port(), true);
    if (!found.wants(ip, id)
        || !fits(found.question().service(), each.service.view()))
      continue;
    auto& one = found.add(ip);
    one.set_client_id(id);
    one.set_port(each.client.port());
    found.add_watch(one, each.service.view(), each.clusters);
  }
}

api::list_watches message_of(const pb::WatchersAsked& asked,
                             const api::request_meta& meta) {
  // The trace is dropped, because it would get one span per stream.
  api::list_watches out{{{}, meta.deadline}, {}, {}};
  if (const auto& name = asked.config(); asked.has_config())
    out.config = config_key{name.space(), name.group(), name.name()};
  else
    out.service = to_key(key_of(asked.service()));
  return out;
}

awaitable<result<void>> add_streams(std::span<const api::client_row> rows,
                                    const api::request_meta& meta,
                                    findings& found) {
  const auto make = [&](std::size_t) {
    return message_of(found.question(), meta);
  };
  while (!rows.empty() && !found.is_full()) {
    std::vector<api::connection_actor> actors;
    for (const auto& row : rows.first(std::min(rows.size(), asked_at_once)))
      actors.push_back(row.actor);
    const auto answers = co_await common::ask_each(std::move(actors), make);
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const auto& got = answers[i];
      // Other errors mean that the client has disconnected meanwhile.
      if (!got
          && (got.error().code == errc::deadline_exceeded
              || got.error().code == errc::resource_exhausted))
        co_return std::unexpected(got.error());
      if (!got || (got->md5s.empty() && got->clusters.empty()))
        continue;
      auto& one = found.add(rows[i]);
      for (const auto& [key, md5] : got->md5s)
        found.add_watch(one, key.view(), md5);
      for (const auto& [key, clusters] : got->clusters)
        found.add_watch(one, key.view(), clusters);
    }
    rows = rows.subspan(answers.size());
  }
  co_return result<void>{};
}

/// Only the thread that runs the survey accesses this.
struct cache_reports {
  cache_reports(const asio::any_io_executor& here, std::size_t asked)
      : timer(here, cache_wait), missing(asked) {}
  asio::steady_timer timer;
  std::size_t missing;
  cache_report all;
};

cache_reader reader_for(const std::shared_ptr<cache_reports>& reports) {
  return [here = reports->timer.get_executor(),
          weak = std::weak_ptr(reports)](cache_report report) {
    asio::post(here, [weak, said = std::move(report)] {
      const auto waiting = weak.lock();
      if (!waiting)
        return;
      waiting->all.insert(said.begin(), said.end());
      if (--waiting->missing == 0)
        waiting->timer.cancel();
    });
  };
}

awaitable<result<void>> add_caches(client_caches& caches, stream_rows rows,
                                   findings& found) {
  // Only the Java SDK supports this request.
  std::erase_if(rows, [](const auto& row) {
    return !is_of_module(row, "config")
           || !row.info.version.starts_with("Nacos-Java");
  });
  if (rows.empty())
    co_return result<void>{};
  const auto here = co_await asio::this_coro::executor;
  const auto reports = std::make_shared<cache_reports>(here, rows.size());
  for (const auto& row : rows)
    caches.ask_cache(row.info.connection_id, key_of(found.question().cached()),
                     reader_for(reports));
  co_await reports->timer.async_wait(asio::as_tuple(asio::use_awaitable));
  if (reports->missing > 0)
    co_return fail(errc::unavailable,
                   "a client at that address did not respond");
  found.add(found.question().ip())
      .mutable_cached()
      ->insert(reports->all.begin(), reports->all.end());
  co_return result<void>{};
}

awaitable<result<pb::Watchers>> survey_here(const http_parts& parts,
                                            const api::request_meta& meta,
                                            const pb::WatchersAsked& asked) {
  findings found(asked);
  const auto streams = parts.watching->topology().clients();
  auto rows = streams ? streams->rows() : stream_rows{};
  std::erase_if(rows, [&found](const auto& row) {
    return !found.wants(row.info.client_ip, row.info.connection_id);
  });
  result<void> done;
  if (asked.has_clients()) {
    for (const auto& row : rows)
      if (is_of_module(row, "naming") || is_of_module(row, "ai"))
        found.add(row);
  } else if (!asked.has_cached()) {
    done = co_await add_streams(rows, meta, found);
  } else if (auto* caches = dynamic_cast<client_caches*>(streams.get())) {
    done = co_await add_caches(*caches, std::move(rows), found);
  }
  MUSTER_CO_TRY(done);
  if (asked.has_config())
    add_polls(*parts.watching, found);
  else if (parts.pushes && !asked.has_cached())
    co_await add_pushed(*parts.pushes, found);
  co_return found.take();
}

awaitable<result<void>> add_others(context& c, const pb::WatchersAsked& asked,
                                   pb::Watchers& found, const char* advice) {
  const auto others = co_await common::ask_members(c.node, c.request.meta,
                                                   asked.SerializeAsString());
  MUSTER_CO_TRY(others);
  if (!others->silent.empty())
    co_return fail(errc::unavailable, "member " + others->silent.front()
                                          + " did not report its clients; "
                                          + advice);
  for (const auto& bytes : others->answers)
    if (!found.MergeFromString(bytes))
      co_return fail(errc::data_loss, "cannot parse the response of a member");
  co_return result<void>{};
}

awaitable<void> answer(std::shared_ptr<const http_parts> parts,
                       api::request_meta meta, pb::WatchersAsked asked,
                       std::function<void(result<std::string>)> say) {
  std::function<awaitable<void>()> task = [&]() -> awaitable<void> {
    const auto found = co_await survey_here(*parts, meta, asked);
    if (found)
      say(found->SerializeAsString());
    else
      say(std::unexpected(found.error()));
  };
  const auto ran = co_await common::run_in_worker_loop(std::move(task));
  if (!ran)
    say(std::unexpected(ran.error()));
}

} // namespace

awaitable<or_error<pb::Watchers>> survey(context& c,
                                         pb::WatchersAsked request) {
  auto found = co_await survey_here(parts_of(c), c.request.meta, request);
  MUSTER_CO_TRY(found);
  if (!same_letters(c.request.params().get("aggregation"), "false")) {
    const auto added = co_await add_others(
        c, request, *found,
        "use aggregation=false to list only the clients of this node");
    MUSTER_CO_TRY(added);
  }
  auto& all = *found->mutable_all();
  std::sort(all.pointer_begin(), all.pointer_end(),
            [](const pb::Watcher* a, const pb::Watcher* b) {
              return a->client_id() < b->client_id();
            });
  co_return std::move(*found);
}

awaitable<result<pb::Watchers>> survey_all(context& c, const http_parts& parts,
                                           pb::WatchersAsked request) {
  auto found = co_await survey_here(parts, c.request.meta, request);
  MUSTER_CO_TRY(found);
  MUSTER_CO_TRY(co_await add_others(
      c, request, *found, "try again once it is back or counts as down"));
  co_return found;
}

api::question_handler
survey_query_handler(api::node& node, common::io_pool& pool,
                     std::shared_ptr<const http_parts> deps) {
  return [&node, &pool, with = std::move(deps)](
             const std::string& question,
             const std::function<void(result<std::string>)>& say) {
    pb::WatchersAsked asked;
    if (!asked.ParseFromString(question)
        || asked.what_case() == pb::WatchersAsked::WHAT_NOT_SET)
      return say(fail(errc::unimplemented,
                      "cannot parse the request of a member; check that all "
                      "members run the same version"));
    const api::request_meta meta{{}, node.time().steady() + survey_wait};
    pool.spawn(
        [with, meta, asked, say] { return answer(with, meta, asked, say); });
  };
}

} // namespace muster::nacos::clients
