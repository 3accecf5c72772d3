#include "protocols/apis/changes/rollout_observer.hpp"

#include <algorithm>
#include <memory_resource>
#include <string>
#include <unordered_set>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/rollout/progress.hpp"
#include "protocols/apis/changes/prometheus.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"

namespace muster::changes {

using boost::asio::awaitable;

namespace {
namespace observing {

using slot_list = std::vector<std::shared_ptr<api::service_slot>>;

/// A roll call needs all services, unless the plan names some.
slot_list services_of(const api::node& node, const rollout::rollout_state& of) {
  slot_list out;
  const auto add = [&](std::string_view name) {
    const auto space = take_until(name, '/');
    const auto group = take_until(name, '/');
    if (auto slot = node.services().find({space, group, name}))
      out.push_back(std::move(slot));
  };
  if (!of.plan.services().empty())
    std::ranges::for_each(of.plan.services(), add);
  else if (rollout::is_counting(of.progress))
    for (const auto& space : node.services().spaces())
      std::ranges::move(node.services().in_space(space),
                        std::back_inserter(out));
  else if (of.roster.cohorts().empty())
    std::ranges::for_each(of.progress.services(), add);
  else
    for (const auto& cohort : of.roster.cohorts())
      add(cohort.service());
  return out;
}

/// Only the instances that can belong to a reader are needed.
class instance_filter {
public:
  instance_filter(const pb::rollouts::Readers& found,
                  const pb::rollouts::Roster& roster) {
    keys_.reserve(static_cast<std::size_t>(found.readers_size()));
    for (const auto& reader : found.readers())
      keys_.insert(reader.key());
    for (const auto* group : {&roster.selected(), &roster.control()})
      for (const auto& client : *group)
        keys_.insert(client.key());
    for (const auto& connection : found.connections())
      if (keys_.contains(connection.key()))
        connections_.insert(connection.id());
  }

  bool accepts(std::string_view address, std::uint64_t connection) const {
    return keys_.contains(address) || connections_.contains(connection);
  }

private:
  /// Small blocks would stay in the cache of each thread that takes a sample.
  std::pmr::monotonic_buffer_resource memory_;
  std::pmr::unordered_set<std::string_view> keys_{&memory_};
  std::pmr::unordered_set<std::uint64_t> connections_{&memory_};
};

void add_instances(const api::node& node, const rollout::rollout_state& of,
                   rollout::observation& to) {
  const instance_filter filter(to.readers, of.roster);
  to.instances.reserve(static_cast<std::size_t>(to.readers.readers_size()));
  for (const auto& slot : services_of(node, of)) {
    const auto view = slot->view();
    const auto& key = slot->key();
    auto service = key.space + '/' + key.group + '/' + key.service;
    const auto seed = stable_hash(service);
    const auto index = static_cast<std::uint32_t>(to.services.size());
    for (const auto& host : view->hosts) {
      const auto& shown = *host->shown;
      const std::string_view address = shown.ip;
      const auto connection = stable_hash(host->client_id);
      if (filter.accepts(address, connection))
        to.instances.push_back({.id = stable_hash(address, seed + shown.port),
                                .connection = connection,
                                .is_healthy = shown.healthy,
                                .service = index,
                                .address = std::string(address)});
    }
    to.services.push_back(std::move(service));
  }
}

} // namespace observing
} // namespace

rollout_observer::rollout_observer(
    const frontend::module_context& context,
    std::shared_ptr<const prometheus_client> prometheus,
    milliseconds settling_time)
    : jobs_(context.jobs), streams_(context.sdk_port.clients),
      prometheus_(std::move(prometheus)), settling_time_(settling_time),
      started_(context.jobs.node.time().steady()) {}

bool rollout_observer::is_settled() const {
  const auto& time = jobs_.node.time();
  // A drained member can stay so for days, and reports it if it moves clients.
  const auto is_changing = [&](const api::member& one) {
    return one.state == api::member_state::suspicious
           || time.wall() - one.changed < settling_time_;
  };
  const auto members = jobs_.node.members();
  return time.steady() - started_ >= settling_time_
         && std::ranges::none_of(members->all, is_changing);
}

void rollout_observer::add_local(const pb::rollouts::ReadersQuery& query,
                                 pb::rollouts::Readers& to) const {
  const auto moved = frontend::last_client_move();
  to.set_has_moved_clients(
      moved && jobs_.node.time().steady() - *moved < settling_time_);
  const auto is_for_configs = [](const auto& label) {
    return label.first == "module" && label.second == "config";
  };
  std::unordered_set<std::uint64_t> open_streams;
  const auto add_stream = [&](const api::client_info& client) {
    const auto id = stable_hash(client.connection_id);
    open_streams.insert(id);
    if (std::ranges::any_of(client.labels, is_for_configs))
      return;
    auto& connection = *to.add_connections();
    connection.set_id(id);
    connection.set_key(client.client_ip);
    connection.set_app(client.app);
  };
  if (const auto streams = streams_())
    streams->visit(add_stream);
  frontend::find_readers(query, open_streams, to);
}

awaitable<void> rollout_observer::respond_on_worker(
    std::string question,
    std::function<void(result<std::string>)> reply) const {
  std::function<result<std::string>()> task = [&]() -> result<std::string> {
    pb::rollouts::ReadersQuery query;
    if (!query.ParseFromString(question))
      return fail(errc::invalid_argument, "cannot parse the query for readers");
    pb::rollouts::Readers found;
    add_local(query, found);
    return found.SerializeAsString();
  };
  auto response = co_await common::run_on_worker(std::move(task));
  reply(std::move(response));
}

void rollout_observer::respond(
    const std::string& question,
    std::function<void(result<std::string>)> reply) const {
  jobs_.pool.spawn(
      [self = shared_from_this(), question, to = std::move(reply)] {
        return self->respond_on_worker(question, to);
      });
}

awaitable<void> rollout_observer::run_checks(const rollout::rollout_state& of,
                                             std::stop_token stop,
                                             rollout::observation& to) const {
  const rollout::check_result missing{
      {}, "the leader has no rollouts.prometheus.url"};
  to.checks.assign(static_cast<std::size_t>(of.plan.checks_size()), missing);
  if (!prometheus_ || of.progress.roster() == 0)
    co_return;
  const common::numbered_step run = [&](std::size_t at) -> async<void> {
    to.checks[at] = co_await prometheus_->query(
        of.plan.checks(static_cast<int>(at)).query(), of.roster, stop);
    co_return result<void>{};
  };
  co_await common::run_all(to.checks.size(), run);
}

async<rollout::observation>
rollout_observer::observe(const rollout::rollout_state& of,
                          std::stop_token stop) const {
  const auto& progress = of.progress;
  rollout::observation out;
  co_await run_checks(of, std::move(stop), out);
  pb::rollouts::ReadersQuery query;
  query.set_seed(of.seed);
  query.set_roll_call(progress.roll_call());
  query.set_is_for_all(true);
  out.is_upgraded = frontend::is_upgrade_complete(
      jobs_.node, model::change_domain::readers_command_set);
  const bool needs_readers =
      rollout::is_counting(progress) || progress.roster() != 0;
  result<api::front_end_answers> others;
  if (needs_readers && !jobs_.node.facts().standalone) {
    const auto meta = frontend::with_timeout(jobs_.node);
    others = co_await common::ask_members(
        jobs_.node, meta,
        common::question_about(readers_topic, query.SerializeAsString()));
  }
  out.is_complete = others && others->silent.empty();
  std::function<result<void>()> task = [&]() -> result<void> {
    if (needs_readers)
      add_local(query, out.readers);
    if (others)
      for (const auto& bytes : others->answers)
        out.is_complete = out.readers.MergeFromString(bytes) && out.is_complete;
    if (needs_readers)
      observing::add_instances(jobs_.node, of, out);
    return {};
  };
  MUSTER_CO_TRY(co_await common::run_on_worker(std::move(task)));
  out.time_ms = to_unix_ms(jobs_.node.time().wall());
  out.is_settled = is_settled() && !out.readers.has_moved_clients();
  co_return out;
}

} // namespace muster::changes
