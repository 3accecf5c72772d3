#include "protocols/apis/memquorum/kafka/input.hpp"

#include <algorithm>
#include <atomic>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <sstream>
#include <stop_token>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/kafka/progress.hpp"
#include "actors/support/external/remote_system.hpp"
#include "protocols/apis/memquorum/kafka/client.hpp"
#include "protocols/apis/memquorum/shards.hpp"
#include "protocols/base/async/batch_queue.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/metrics/metrics.hpp"

namespace muster::memquorum::kafka {

namespace {

using muster::kafka::progress;
using muster::kafka::shard_change;

constexpr milliseconds poll_for{100};
constexpr milliseconds try_again_after{200};
/// A node that cannot write for this long leaves its partitions to the others.
constexpr milliseconds kafka_store_timeout{15'000};
constexpr milliseconds commit_every{1'000};
constexpr milliseconds level_every{5'000};
constexpr milliseconds rejoin_after{1'000};
constexpr milliseconds stop_within{2'000};
constexpr milliseconds probe_every{5'000};
/// Longer than a rebalance that waits for a failed member.
constexpr milliseconds warn_after{20'000};

/// The state that the input thread shares with those that monitor and stop it.
struct shared_state {
  const std::shared_ptr<warning_log> warning_sink =
      std::make_shared<warning_log>();
  std::atomic<std::uint64_t> read{0}, applied{0}, refused{0}, beginnings{0};
  std::atomic<std::uint64_t> partitions{0}, lag{0};
  const external::remote_system kafka{{.title = "Kafka"}};
  // Only the input thread uses the rest, which outlasts a group membership.
  std::uint64_t revision = 0; ///< of the properties in use
  steady_time healthy_at{}, probe_at{};

  /// Warns once Kafka has failed for `warn_after`.
  void report_health(const result<void>& health, steady_time now) {
    probe_at = now + probe_every;
    if (health) {
      healthy_at = now;
      kafka.succeeded();
    } else if (now - healthy_at >= warn_after) {
      const auto& latest = warning_sink->latest();
      kafka.failed(health.error().message
                   + (latest.empty() ? "" : ". The last error was: " + latest));
    }
  }
};

/// Results that I/O threads deliver and the input thread waits for.
template <class Answer>
using result_queue =
    common::batch_queue<std::pair<std::size_t, result<Answer>>>;

template <class Answer>
using shard_call = std::function<awaitable<result<Answer>>(common::call_scope)>;

template <class Answer>
awaitable<void> gather(api::node& node, shard_call<Answer> call,
                       std::shared_ptr<result_queue<Answer>> into,
                       std::size_t index) {
  const auto meta = frontend::with_timeout(node);
  const common::call_scope by{node, meta};
  auto answer = co_await call(by);
  into->push({index, std::move(answer)});
}

/// Blocking access to the shards. Once a stop is requested, the node and the
/// pool may no longer exist.
struct shard_access {
  api::node& node;
  common::io_pool& pool;
  std::uint32_t count = 0;
  std::stop_token stop;

  static steady_time now() {
    return std::chrono::time_point_cast<milliseconds>(
        std::chrono::steady_clock::now());
  }

  /// Runs the calls, which are idempotent, concurrently and retries failures.
  template <class Answer>
  result<std::vector<Answer>>
  call_all(const std::vector<shard_call<Answer>>& calls) const {
    const auto queue = std::make_shared<result_queue<Answer>>(calls.size());
    const std::stop_callback on_stop(stop, [&queue] { queue->interrupt(); });
    const auto end = now() + kafka_store_timeout;
    std::map<std::size_t, result<Answer>> answers;
    do {
      for (std::size_t i = 0; i < calls.size(); ++i)
        if (!answers.contains(i) && !stop.stop_requested())
          pool.spawn([&asked = node, call = calls[i], queue, i] {
            return gather(asked, call, queue, i);
          });
      const auto due = now() + 2 * frontend::store_timeout;
      for (bool waits = true; waits && answers.size() < calls.size();) {
        waits = queue->wait_for_batch(due - now()) && now() < due;
        for (auto& each : queue->take_all())
          answers.insert(std::move(each));
      }
      if (answers.size() < calls.size())
        break;
      std::optional<error> why;
      for (const auto& [i, answer] : answers)
        if (!answer && (!why || answer.error().code == errc::aborted))
          why = answer.error();
      if (!why) {
        std::vector<Answer> out;
        out.reserve(answers.size());
        for (auto& [i, answer] : answers)
          out.push_back(std::move(*answer));
        return out;
      }
      if (why->code == errc::aborted || now() >= end)
        return std::unexpected(*why);
      std::erase_if(answers, [](const auto& one) { return !one.second; });
    } while (queue->pause(try_again_after));
    return fail(errc::unavailable, "the shards did not respond");
  }

  result<std::vector<stored::Found>> positions(const std::string& topic) const {
    stored::Read what;
    what.set_positions_of(topic);
    std::vector<shard_call<stored::Found>> calls;
    calls.reserve(count);
    for (std::uint32_t shard = 0; shard < count; ++shard)
      calls.emplace_back([shard, what](common::call_scope by) {
        return read_shard(by, shard, what, consistency::linearizable);
      });
    return call_all(calls);
  }

  /// Returns the number of records that were new to their shards.
  result<std::uint64_t> apply(std::vector<shard_change> changes) const {
    std::vector<shard_call<model::outcome>> calls;
    calls.reserve(changes.size());
    for (auto& each : changes)
      calls.emplace_back([one = std::make_shared<shard_change>(
                              std::move(each))](common::call_scope by) {
        return change_shard(by, one->shard, one->what);
      });
    const auto outcomes = call_all(calls);
    MUSTER_TRY(outcomes);
    std::uint64_t records = 0;
    for (const auto& outcome : *outcomes)
      records += outcome.id;
    return records;
  }
};

/// One membership in the consumer group. Any error ends it, and the next one
/// resumes from the positions stored in the shards.
class membership {
public:
  membership(const shard_access& shards, shared_state& shared,
             const std::string& topic, consumer& member, prober& looks)
      : shards_(shards), shared_(shared), topic_(topic), member_(member),
        looks_(looks) {}

  result<void> run() {
    result<void> fine;
    while (fine && !shards_.stop.stop_requested()
           && shared_.revision == shared_.kafka.revision()) {
      auto polled_events = member_.poll(poll_for);
      report_health(polled_events);
      if (polled_events.commit_failed)
        committed_.clear();
      fine = take(std::move(polled_events.records));
      if (polled_events.share)
        fine = take_share(fine, *polled_events.share);
      if (fine && polled_events.is_broken)
        fine = fail(errc::unavailable, "librdkafka reported a fatal error");
      if (fine)
        fine = keep_house();
    }
    commit();
    shared_.partitions = shared_.lag = 0;
    return fine;
  }

private:
  using plans = std::vector<std::pair<progress*, progress::plan>>;

  void report_health(const consumer::polled_events& polled) {
    const auto now = shard_access::now();
    has_joined_ = has_joined_ || polled.share;
    if (polled.records.empty() && now < shared_.probe_at)
      return;
    auto health =
        polled.records.empty() ? looks_.check_topic() : result<void>();
    if (health && !has_joined_)
      health = fail(errc::unavailable, "the node has not joined the group");
    shared_.report_health(health, now);
  }

  /// The group expects a response even after an earlier failure.
  result<void> take_share(const result<void>& before,
                          const std::vector<std::int32_t>& share) {
    commit();
    mine_.clear();
    committed_.clear();
    auto fine = before && !share.empty() ? load(share) : before;
    offsets from;
    for (const auto& [partition, its] : mine_)
      from[partition] = its.next();
    shared_.partitions = mine_.size();
    const auto assigned = member_.assign(from);
    if (!from.empty())
      spdlog::info("input from Kafka: this node reads {} partitions of {}",
                   from.size(), topic_);
    return fine ? assigned : fine;
  }

  result<void> load(const std::vector<std::int32_t>& share) {
    const auto stored = shards_.positions(topic_);
    MUSTER_TRY(stored);
    for (const auto partition : share)
      mine_.try_emplace(partition, topic_, partition, *stored);
    return {};
  }

  result<void> take(std::vector<record> records) {
    const auto came = shard_access::now();
    shared_.read += records.size();
    std::map<std::int32_t, std::vector<std::vector<record>>> runs;
    for (auto& one : records) {
      // If the offsets restart, a new run begins.
      auto& its = runs[one.partition];
      if (its.empty() || one.offset <= its.back().back().offset)
        its.emplace_back();
      its.back().push_back(std::move(one));
    }
    plans all;
    for (const auto& [partition, its_runs] : runs) {
      const auto found = mine_.find(partition);
      if (found == mine_.end())
        continue;
      auto& its = found->second;
      const auto& run = its_runs.front();
      const auto was_reset =
          its.needs_verification(run.front().offset, came) ? check(its) : false;
      MUSTER_TRY(was_reset);
      if (*was_reset)
        continue;
      if (its_runs.size() > 1)
        return fail(errc::aborted, "the partition's offsets were reset");
      its.on_contact(came);
      all.emplace_back(&its, its.plan_for(run));
    }
    return carry_out(all);
  }

  result<void> carry_out(const plans& all) {
    std::vector<shard_change> changes;
    for (const auto& [its, plan] : all)
      changes.insert(changes.end(), plan.changes.begin(), plan.changes.end());
    const auto count = shards_.apply(std::move(changes));
    MUSTER_TRY(count);
    shared_.applied += *count;
    for (const auto& [its, plan] : all) {
      its->applied(plan);
      shared_.refused += plan.refusals.size();
      for (const auto& why : plan.refusals)
        shared_.warning_sink->add(why);
    }
    return {};
  }

  /// Returns true if the partition was replaced and is read from its start.
  result<bool> check(progress& its) {
    const auto at = its.newest();
    const auto which = "partition " + std::to_string(at.partition());
    const auto verdict = looks_.is_partition_replaced(
        at.partition(), at.offset(), at.mark(), shards_.stop);
    its.checked(shard_access::now(), verdict.has_value());
    if (!verdict)
      return fail(errc::unavailable, which + ": " + verdict.error().message);
    if (!*verdict)
      return false;
    ++shared_.beginnings;
    spdlog::warn("input from Kafka: {} of {} no longer has the record that was "
                 "read at offset {}: the topic was recreated or has lost "
                 "records. Reading the partition from the beginning.",
                 which, topic_, at.offset());
    its.start_over();
    auto done = level(its);
    if (done)
      done = member_.rewind(at.partition());
    if (!done)
      return fail(errc::aborted, which + ": " + done.error().message);
    return true;
  }

  result<void> keep_house() {
    const auto now = shard_access::now();
    looks_.discard_events();
    // Check one at a time. An unreachable broker must not stop the others.
    const auto due = std::ranges::find_if(
        mine_, [now](const auto& one) { return one.second.is_check_due(now); });
    if (due != mine_.end())
      if (const auto done = check(due->second);
          !done && done.error().code == errc::aborted)
        return std::unexpected(done.error());
    if (now >= commit_at_) {
      commit_at_ = now + commit_every;
      commit();
    }
    if (now < level_at_)
      return {};
    level_at_ = now + level_every;
    for (auto& [partition, its] : mine_)
      MUSTER_TRY(level(its));
    return {};
  }

  result<void> level(progress& its) {
    return carry_out({{&its, its.plan_to_level()}});
  }

  /// Commits offsets only for lag monitoring; Muster never reads them back.
  void commit() {
    offsets next;
    std::int64_t lag = 0;
    for (const auto& [partition, its] : mine_) {
      const auto offset = member_.skip_markers(partition, its.next());
      next[partition] = offset;
      if (const auto end = member_.end_of(partition); end > offset)
        lag += *end - offset;
    }
    shared_.lag = static_cast<std::uint64_t>(lag);
    if (!next.empty() && next != committed_)
      member_.commit(next);
    committed_ = std::move(next);
  }

  const shard_access& shards_;
  shared_state& shared_;
  const std::string& topic_;
  consumer& member_;
  prober& looks_;
  std::map<std::int32_t, progress> mine_;
  offsets committed_;
  steady_time commit_at_{}, level_at_{};
  bool has_joined_ = false;
};

/// One round of the job: joins the group if this node reaches all shards, and
/// reads until something fails or the job stops.
bool read_topic(const shard_access& shards, shared_state& shared,
                const properties& given, const std::string& topic,
                prober& looks) {
  const bool reaches_shards = shards.positions(topic).has_value();
  const auto now = shard_access::now();
  // The time in which this node does not try to join is no failure of Kafka.
  if (!reaches_shards || shared.healthy_at == steady_time{}) {
    shared.healthy_at = now;
    shared.probe_at = now + probe_every;
  }
  if (!reaches_shards)
    return false;
  const auto joined = consumer::join(given, topic, shared.warning_sink);
  if (!joined)
    shared.report_health(std::unexpected(joined.error()), now);
  const auto ended =
      joined ? membership(shards, shared, topic, **joined, looks).run()
             : std::unexpected(joined.error());
  shared.warning_sink->flush();
  if (!ended && !shards.stop.stop_requested())
    shared.warning_sink->add_important(
        "leaving and rejoining the consumer group: " + ended.error().message);
  return ended.has_value();
}

/// On close, librdkafka may wait indefinitely for a name server or a broker.
/// The thread is then abandoned until the process exits.
struct running_input {
  running_input(frontend::job_context context,
                std::shared_ptr<shared_state> state)
      : shared(std::move(state)),
        job(context,
            {.name = "memquorum-kafka-input",
             .timing = {.retry_min = rejoin_after, .retry_max = rejoin_after},
             .integration = jobs::integration::kafka}) {}
  running_input(const running_input&) = delete;
  running_input& operator=(const running_input&) = delete;

  ~running_input() {
    // An abandoned thread may outlive the log.
    shared->warning_sink->silence();
    job.stop_within(stop_within);
  }

  std::shared_ptr<shared_state> shared;
  frontend::job job;
};

result<properties> properties_of(const input_settings& wanted) {
  constexpr std::string_view topic_letters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  if (wanted.topic.empty() || wanted.topic.size() > 249
      || wanted.topic.find_first_not_of(topic_letters) != std::string::npos)
    return fail(errc::invalid_argument,
                "memquorum.kafka.topic must be a single name of 1 to 249 "
                "letters, digits, '.', '_' and '-'");
  if (wanted.group.empty() || wanted.servers.empty())
    return fail(errc::invalid_argument, "memquorum.kafka.group and "
                                        "bootstrap-servers must not be empty");
  std::ostringstream text;
  const auto where =
      "memquorum.kafka.properties-file " + wanted.properties_file;
  if (!wanted.properties_file.empty()) {
    std::ifstream file(wanted.properties_file);
    file.peek();
    if (!file)
      return fail(errc::invalid_argument, where + " cannot be read");
    text << file.rdbuf();
  }
  auto given = checked_properties(text.view());
  if (!given)
    return fail(errc::invalid_argument, where + ", " + given.error().message);
  given->emplace("bootstrap.servers", wanted.servers);
  given->emplace("group.id", wanted.group);
  return given;
}

/// The properties, and a client that has accepted them.
struct connection_settings {
  properties values;
  std::shared_ptr<prober> probe;
};

/// Also watches the files, so that `kafka` has a new revision when they change.
result<connection_settings>
load_connection(const input_settings& settings,
                const external::remote_system& kafka) {
  auto values = properties_of(settings);
  MUSTER_TRY(values);
  std::vector files{settings.properties_file};
  for (const auto& [name, value] : *values)
    if (name.starts_with("ssl.") && name.ends_with(".location"))
      files.push_back(value);
  kafka.watch_files(std::move(files));
  // Here librdkafka reads the certificates and detects conflicting settings.
  auto probe = prober::open(*values, settings.topic);
  if (!probe)
    return fail(errc::invalid_argument,
                "memquorum.kafka: " + probe.error().message);
  warn_about_limitations(*values);
  return connection_settings{std::move(*values), std::move(*probe)};
}

void reload_if_changed(const input_settings& settings, shared_state& shared,
                       connection_settings& current) {
  const auto revision = shared.kafka.revision();
  if (std::exchange(shared.revision, revision) == revision)
    return;
  if (auto fresh = load_connection(settings, shared.kafka)) {
    current = std::move(*fresh);
    spdlog::info("input from Kafka: reloaded the properties and certificates");
  } else {
    shared.warning_sink->add_important("keeping the previous properties: "
                                       + fresh.error().message);
  }
}

void show(const std::shared_ptr<shared_state>& shared,
          common::metrics_registry& metrics) {
  const auto add = [&](const std::string& name, const char* help,
                       std::atomic<std::uint64_t> shared_state::*value) {
    metrics.add_value(
        "memquorum_kafka_" + name, help,
        name.ends_with("_total") ? "counter" : "gauge",
        [shared, value] { return static_cast<double>((*shared).*value); });
  };
  using s = shared_state;
  add("read_total", "Records fetched from Kafka", &s::read);
  add("applied_total", "Records applied to shards, excluding duplicates",
      &s::applied);
  add("refused_total", "Records skipped because they cannot be stored",
      &s::refused);
  add("new_beginnings_total",
      "Times that a Kafka partition was recreated and read from the beginning",
      &s::beginnings);
  add("partitions", "Kafka partitions assigned to this node", &s::partitions);
  add("lag",
      "Offsets not yet applied in the Kafka partitions assigned to this node",
      &s::lag);
  metrics.add_value(
      "memquorum_kafka_problems_total",
      "Errors and warnings of the Kafka consumer", "counter",
      [shared] { return static_cast<double>(shared->warning_sink->count()); });
}

} // namespace

result<std::shared_ptr<const void>>
start_input(const input_settings& settings, frontend::job_context context,
            common::metrics_registry& metrics) {
  auto shared = std::make_shared<shared_state>();
  auto first = load_connection(settings, shared->kafka);
  MUSTER_TRY(first);
  show(shared, metrics);
  auto out = std::make_shared<running_input>(context, shared);
  out->job.start_blocking([context, count = shard_count(context.node), shared,
                           settings,
                           current = std::make_shared<connection_settings>(
                               std::move(*first))](frontend::job_round& round) {
    reload_if_changed(settings, *shared, *current);
    const bool is_fine =
        read_topic({context.node, context.pool, count, round.stop_token()},
                   *shared, current->values, settings.topic, *current->probe);
    if (shared->revision != shared->kafka.revision())
      round.wake_after(poll_for);
    return is_fine;
  });
  return out;
}

result<void> check_input(const input_settings& settings) {
  MUSTER_TRY(properties_of(settings));
  return {};
}

} // namespace muster::memquorum::kafka
