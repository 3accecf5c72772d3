#include "actors/node/database/initial_import.hpp"

#include <functional>
#include <future>
#include <memory>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/runtime/node/node.hpp"
#include "protocols/apis/admin/import.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster {

namespace {

using boost::asio::awaitable;
using positions = std::vector<log_index>;

constexpr milliseconds ask_timeout{20'000};
constexpr milliseconds stop_poll_interval{100};
constexpr std::uint64_t rows_per_report = 20'000;

// -- on a thread of the pool --------------------------------------------------

awaitable<result<bool>> any_config(api::node& node, api::request_meta meta) {
  const common::call_scope by{node, meta};
  pb::Query counts;
  counts.set_config_counts(true);
  const auto configs = co_await common::ask_partitions(by, counts);
  MUSTER_CO_TRY(configs);
  for (const auto& each : *configs)
    if (each.what->config_counts().rows_size() > 0)
      co_return true;
  co_return false;
}

awaitable<result<bool>> any_namespace(api::node& node, api::request_meta meta) {
  api::query question{meta, partition_id{0}, {}};
  question.what.mutable_namespaces();
  const auto spaces =
      co_await common::ask(node.tables(partition_id{0}), std::move(question));
  MUSTER_CO_TRY(spaces);
  co_return spaces->what->namespaces().rows_size() > 0;
}

awaitable<result<void>> propose_marker(api::node& node, api::request_meta meta,
                                       const char* name,
                                       const std::string& value) {
  const common::call_scope by{node, meta};
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(node.time().wall()));
  command->mutable_secret_draw()->set_name(name);
  command->mutable_secret_draw()->set_value(value);
  MUSTER_CO_TRY(co_await common::propose(by, partition_id{0}, command));
  co_return result<void>{};
}

awaitable<result<positions>> read_barriers(api::node& node,
                                           api::request_meta meta) {
  positions out;
  for (partition_id p; p.value <= node.facts().partitions; p = p.next()) {
    api::read_barrier barrier{meta};
    const auto at = co_await common::ask(node.replica(p), std::move(barrier));
    MUSTER_CO_TRY(at);
    out.push_back(*at);
  }
  co_return out;
}

/// `call` holds the arguments, which must outlive a caller that stops waiting.
// NOLINTBEGIN(performance-unnecessary-value-param)
template <class T>
awaitable<void> deliver(std::function<awaitable<T>()> call,
                        std::shared_ptr<std::promise<T>> to) {
  auto got = co_await call();
  to->set_value(std::move(got));
}
// NOLINTEND(performance-unnecessary-value-param)

// -- on the importing thread --------------------------------------------------

template <class T, class... Wanted, class... Given>
T on_pool(const initial_import::dependencies& with,
          awaitable<T> (*work)(api::node&, api::request_meta, Wanted...),
          const Given&... arguments) {
  auto& node = with.node;
  const api::request_meta meta{{}, node.time().steady() + ask_timeout};
  const std::function<awaitable<T>()> call = [=, &node] {
    return work(node, meta, arguments...);
  };
  const auto promise = std::make_shared<std::promise<T>>();
  auto answer = promise->get_future();
  with.pool.spawn([call, promise] { return deliver(call, promise); });
  while (answer.wait_for(stop_poll_interval) != std::future_status::ready)
    if (with.stop.stop_requested()
        || node.time().steady() > meta.deadline + ask_timeout)
      return fail(errc::cancelled, "the cluster did not respond");
  return answer.get();
}

} // namespace

bool is_first_start(raft::log_store& logs, raft::state_store& tables) {
  const auto log = logs.load(partition_id{0});
  const auto applied = tables.applied(partition_id{0});
  return log && applied && log->last.value == 0 && applied->index.value == 0;
}

initial_import::initial_import(dependencies with) : with_(std::move(with)) {}

std::string initial_import::marker(std::string_view name) const {
  const auto table_snapshot = with_.node.account_snapshot();
  const auto found =
      table_snapshot ? table_snapshot->secrets().find(name) : nullptr;
  return found ? found->value : std::string();
}

result<void> initial_import::set_marker(const char* name,
                                        const std::string& value) const {
  return on_pool(with_, &propose_marker, name, value);
}

result<bool> initial_import::has_configs() const {
  return on_pool(with_, &any_config);
}

result<bool> initial_import::is_empty() const {
  for (auto* any : {&any_config, &any_namespace}) {
    const auto found = on_pool(with_, any);
    MUSTER_TRY(found);
    if (*found)
      return false;
  }
  return !with_.node.accounts();
}

result<positions> initial_import::catch_up() const {
  return on_pool(with_, &read_barriers);
}

result<void> initial_import::add(imports::record row) {
  if (read_ % rows_per_report == 0)
    spdlog::info("{}: importing, {} rows so far", with_.source, read_);
  ++read_;
  bytes_ += row.ByteSizeLong();
  *batch_.add_records() = std::move(row);
  if (bytes_ < imports::batch_bytes
      && batch_.records_size() < imports::batch_records_max)
    return {};
  return flush();
}

result<positions> initial_import::finish() {
  MUSTER_TRY(flush());
  spdlog::info("{}: imported {} rows, skipped {}", with_.source,
               read_ - skipped_, skipped_);
  return catch_up();
}

result<void> initial_import::flush() {
  // Another node may have finished while this one was stalled. Continuing could
  // restore records that clients have deleted since.
  if (!marker(with_.done_marker).empty())
    return fail(errc::aborted, "another node has completed the import");
  const auto answer = on_pool(with_, &admin::import_batch, batch_);
  MUSTER_TRY(answer);
  for (int i = 0; i < batch_.records_size(); ++i)
    if (const auto& why = answer->verdicts(i).reason(); !why.empty()) {
      const auto& one = batch_.records(i);
      spdlog::warn("{}: {} {} was not imported: {}", with_.source,
                   imports::name_of(one.what_case()), imports::name_of(one),
                   why);
      ++skipped_;
    }
  batch_ = {};
  bytes_ = 0;
  return {};
}

} // namespace muster
