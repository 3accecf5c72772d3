#include "protocols/apis/k8s/sync/clusters.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/api/node.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

struct clusters::slot {
  slot(frontend::job_context context, task_dependencies with,
       std::shared_ptr<task> (*maker)(task_dependencies))
      : parts(std::move(with)), make(maker),
        job(context, {.name = "k8s-" + parts.rules->cluster + '-'
                              + std::string(parts.name),
                      .scope = jobs::scope::leader,
                      // The interval keeps the metrics current.
                      .timing = {.interval = milliseconds{5'000},
                                 .retry_min = milliseconds{800},
                                 .retry_max = milliseconds{30'000}},
                      .integration = jobs::integration::kubernetes}) {}

  void end_task() {
    if (const auto ended = std::exchange(running, nullptr))
      ended->stop();
  }

  const task_dependencies parts;
  std::shared_ptr<task> (*const make)(task_dependencies);
  frontend::job job;

  std::shared_ptr<task> running; ///< null unless this node leads
  std::stop_token term;
  std::optional<std::stop_callback<std::function<void()>>> on_term_end;
};

clusters::clusters(frontend::job_context context, api::row_watches& watches,
                   const std::vector<cluster_settings>& all,
                   milliseconds resync)
    : context_(context), thread_(context.pool.next()),
      watchers_(std::make_shared<frontend::watch_group>(watches)) {
  for (const auto& [rules, credentials] : all) {
    const task_dependencies shared{
        .node = context.node,
        .name = {},
        .rules = std::make_shared<const sync_rules>(rules),
        .client = std::make_shared<api_client>(credentials, context.node.time(),
                                               &common::offload),
        .watchers = watchers_,
        .counters = {},
        .resync = resync,
        .executor = context.pool.io(thread_).get_executor()};
    if (rules.imports_services)
      add(shared, service_import_name, &make_service_import);
    if (!rules.exports.empty())
      add(shared, "export-services", &make_service_export);
    if (rules.config_namespaces.empty())
      continue;
    add(shared, config_import_name, &make_config_import);
    add(shared, "export-configs", &make_config_export);
  }
}

clusters::~clusters() = default;

void clusters::add(const task_dependencies& shared, std::string_view name,
                   std::shared_ptr<task> (*make)(task_dependencies)) {
  auto own = shared;
  own.name = name;
  own.counters = std::make_shared<task_counters>();
  slots_.push_back(std::make_unique<slot>(context_, std::move(own), make));
}

void clusters::on_loop(std::function<void()> call) {
  boost::asio::post(
      context_.pool.io(thread_),
      [self = shared_from_this(), call = std::move(call)] { call(); });
}

void clusters::start() {
  for (const auto& one : slots_)
    one->job.start(
        [self = shared_from_this(), &own = *one](frontend::job_round& round) {
          return self->run(own, round);
        },
        thread_);
}

void clusters::stop() {
  // That ends each term, and so its task.
  for (const auto& one : slots_)
    one->job.stop();
  watchers_->wait_empty(milliseconds{1'000});
}

awaitable<bool> clusters::run(slot& target, frontend::job_round& round) {
  if (round.is_superseded())
    co_return true;
  if (!target.running || target.term != round.stop_token()) {
    target.end_task();
    auto parts = target.parts;
    parts.wake = [&target] { target.job.wake(); };
    target.running = target.make(std::move(parts));
    target.term = round.stop_token();
    target.on_term_end.emplace(target.term, [this, &target] {
      on_loop([&target] {
        if (target.term.stop_requested())
          target.end_task();
      });
    });
  }
  co_return co_await target.running->run(round);
}

bool clusters::has(std::string_view cluster, std::string_view name) const {
  return std::ranges::any_of(slots_, [cluster, name](const auto& one) {
    return one->parts.rules->cluster == cluster
           && (name.empty() || one->parts.name == name);
  });
}

bool clusters::leads() const {
  return !slots_.empty() && std::ranges::all_of(slots_, [](const auto& one) {
    return one->running != nullptr;
  });
}

void clusters::visit_counters(
    const std::function<void(const task_dependencies&)>& visit) const {
  for (const auto& one : slots_)
    visit(one->parts);
}

void clusters::describe(std::string text, responder done) {
  on_loop([this, text = std::move(text), done = std::move(done)] {
    std::string json;
    if (!leads())
      return done(json);
    common::json_out to(json);
    to.array();
    for (auto at = slots_.begin(); at != slots_.end();) {
      const auto& first = (*at)->parts;
      to.object()
          .member("name", first.rules->cluster)
          .member("server", first.client->server())
          .key("tasks")
          .array();
      for (; at != slots_.end() && (*at)->parts.rules == first.rules; ++at)
        (*at)->running->write_status(to, text);
      to.end().end();
    }
    to.end();
    done(std::move(json));
  });
}

void clusters::release(std::string cluster, responder done) {
  on_loop([this, cluster = std::move(cluster), done = std::move(done)] {
    if (!leads())
      return done(std::string());
    std::string outcome(release_complete);
    for (const auto& one : slots_)
      if (one->parts.rules->cluster == cluster)
        if (const auto released = one->running->release(); !released)
          outcome = released.error().message;
    done(std::move(outcome));
  });
}

} // namespace muster::k8s
