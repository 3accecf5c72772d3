#include "protocols/apis/memquorum/kafka/client.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <future>
#include <limits>
#include <thread>
#include <utility>

#include <librdkafka/rdkafka.h>
#include <spdlog/spdlog.h>

#include "actors/core/base/properties.hpp"
#include "protocols/base/formats/syntax.hpp"

namespace muster::memquorum::kafka {

namespace {

using std::chrono::steady_clock;

constexpr std::size_t batch_records = 2'000;
constexpr std::size_t batch_bytes = std::size_t{1} << 19;
constexpr milliseconds leave_within{1'000};
constexpr milliseconds destroy_within{2'000};
constexpr milliseconds look_within{3'000};
constexpr milliseconds short_for{5'000};
constexpr std::size_t lines_a_minute = 20;

/// Ordering and exactly-once processing depend on these properties.
const properties& fixed() {
  static const properties all{
      {"enable.auto.commit", "false"},
      {"enable.auto.offset.store", "false"},
      {"auto.offset.reset", "earliest"},
      {"enable.partition.eof", "false"},
      {"partition.assignment.strategy", "range,roundrobin"},
      // A failed fetch appears as silence; see `progress::silence`.
      {"fetch.error.backoff.ms", "1000"}};
  return all;
}

const properties& defaults() {
  static const properties all{{"client.id", "muster"},
                              {"session.timeout.ms", "10000"},
                              {"heartbeat.interval.ms", "1000"},
                              {"topic.metadata.refresh.interval.ms", "3000"},
                              {"reconnect.backoff.max.ms", "3000"},
                              {"socket.keepalive.enable", "true"},
                              {"check.crcs", "true"},
                              {"queued.max.messages.kbytes", "16384"}};
  return all;
}

template <auto Destroy>
struct destroyer {
  void operator()(auto* what) const { Destroy(what); }
};
template <class T, auto Destroy>
using owned = std::unique_ptr<T, destroyer<Destroy>>;
using conf_ptr = owned<rd_kafka_conf_t, rd_kafka_conf_destroy>;
using event_ptr = owned<rd_kafka_event_t, rd_kafka_event_destroy>;
using message_ptr = owned<rd_kafka_message_t, rd_kafka_message_destroy>;
using list_ptr = owned<rd_kafka_topic_partition_list_t,
                       rd_kafka_topic_partition_list_destroy>;
using reason_text = std::array<char, 512>;

result<void> set(rd_kafka_conf_t* conf, const std::string& name,
                 const std::string& value) {
  reason_text why{};
  if (rd_kafka_conf_set(conf, name.c_str(), value.c_str(), why.data(),
                        why.size())
      != RD_KAFKA_CONF_OK)
    return fail(errc::invalid_argument, why.data());
  return {};
}

void log_line(const rd_kafka_t* handle, int level, const char* facility,
              const char* text) {
  constexpr int warning = 4;
  auto* warning_sink = static_cast<warning_log*>(rd_kafka_opaque(handle));
  // Failed connections are also reported as events.
  if (warning_sink != nullptr && level <= warning
      && std::string_view(facility) != "FAIL")
    warning_sink->post(text);
}

/// Later layers override earlier ones.
result<rd_kafka_t*> make_handle(std::initializer_list<const properties*> layers,
                                warning_log* warning_sink) {
  conf_ptr conf(rd_kafka_conf_new());
  for (const auto* layer : layers)
    for (const auto& [name, value] : *layer)
      MUSTER_TRY(set(conf.get(), name, value));
  rd_kafka_conf_set_opaque(conf.get(), warning_sink);
  rd_kafka_conf_set_log_cb(conf.get(), log_line);
  if (warning_sink != nullptr)
    rd_kafka_conf_set_events(conf.get(), RD_KAFKA_EVENT_REBALANCE
                                             | RD_KAFKA_EVENT_OFFSET_COMMIT
                                             | RD_KAFKA_EVENT_ERROR);
  reason_text why{};
  auto* taken = conf.release();
  if (auto* made =
          rd_kafka_new(RD_KAFKA_CONSUMER, taken, why.data(), why.size()))
    return made;
  conf.reset(taken);
  return fail(errc::invalid_argument, why.data());
}

list_ptr list_of(const std::string& topic, const offsets& each) {
  list_ptr list(rd_kafka_topic_partition_list_new(1));
  for (const auto& [partition, offset] : each)
    rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), partition)
        ->offset = offset;
  return list;
}

result<void> checked(rd_kafka_resp_err_t code) {
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
    return fail(errc::unavailable, rd_kafka_err2str(code));
  return {};
}

record record_of(const rd_kafka_message_t& message) {
  record out;
  out.partition = message.partition;
  out.offset = message.offset;
  out.time_ms = rd_kafka_message_timestamp(&message, nullptr);
  if (message.key != nullptr)
    out.key.emplace(static_cast<const char*>(message.key), message.key_len);
  if (message.payload != nullptr)
    out.value.emplace(static_cast<const char*>(message.payload), message.len);
  return out;
}

/// Returns the offset after the last record or marker that was taken from the
/// queue, or a negative value if there was none.
std::int64_t position_of(rd_kafka_t* handle, const std::string& topic,
                         std::int32_t partition) {
  const auto list = list_of(topic, {{partition, RD_KAFKA_OFFSET_INVALID}});
  rd_kafka_position(handle, list.get());
  return list->elems[0].offset;
}

/// librdkafka 2.0 may never finish destroying a consumer whose topic was
/// deleted, so a thread that can be abandoned does it. That thread keeps
/// `log` alive for the handle's log callback.
void destroy_consumer(rd_kafka_t* handle,
                      const std::shared_ptr<warning_log>& log) {
  std::packaged_task<void()> task([handle, log] {
    rd_kafka_destroy_flags(handle, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
  });
  const auto done = task.get_future();
  std::thread worker(std::move(task));
  if (done.wait_for(destroy_within) == std::future_status::ready) {
    worker.join();
    return;
  }
  worker.detach();
  log->add("librdkafka did not release the previous consumer in time; "
           "continuing without waiting for it");
}

std::optional<std::string> why_reserved(const std::string& name) {
  if (name == "group.id")
    return "is set by memquorum.kafka.group";
  if (name == "bootstrap.servers" || name == "metadata.broker.list")
    return "is set by memquorum.kafka.bootstrap-servers";
  if (fixed().contains(name))
    return "is always " + fixed().at(name);
  return std::nullopt;
}

} // namespace

result<properties> checked_properties(std::string_view text) {
  text = common::without_byte_order_mark(text);
  std::vector<property> lines;
  const auto refuse = [](int line, const std::string& why) {
    return fail(errc::invalid_argument,
                "line " + std::to_string(line) + ": " + why);
  };
  if (const auto bad = read_properties(
          text, [&lines](property one) { lines.push_back(std::move(one)); }))
    return refuse(*bad, "malformed \\u escape");
  properties out;
  const conf_ptr trial(rd_kafka_conf_new());
  for (auto& [name, value, line] : lines) {
    value.erase(value.find_last_not_of(" \t") + 1);
    if (fixed().contains(name) && fixed().at(name) == value)
      continue;
    if (const auto why = why_reserved(name))
      return refuse(line, name + " " + *why);
    if (const auto done = set(trial.get(), name, value); !done)
      return refuse(line, done.error().message);
    out[name] = std::move(value);
  }
  return out;
}

void warn_about_limitations(const properties& input) {
  // Their metadata cache keeps a freed entry when a topic's ID changes, and no
  // property turns that cache or topic IDs off.
  constexpr int cache_broken_in = 0x02040000;
  constexpr int cache_fixed_in = 0x020a0000;
  if (rd_kafka_version() >= cache_broken_in
      && rd_kafka_version() < cache_fixed_in)
    spdlog::warn("input from Kafka: librdkafka {} can crash this node if the "
                 "topic is deleted and created again. Install librdkafka 2.10 "
                 "or later, or disable the input before you recreate the topic",
                 rd_kafka_version_str());
  // Earlier versions send the client nonce twice, which Kafka 4 rejects.
  constexpr int scram_fixed_in = 0x02060100;
  for (const auto* name : {"sasl.mechanism", "sasl.mechanisms"})
    if (const auto found = input.find(name);
        found != input.end() && found->second.starts_with("SCRAM-")
        && rd_kafka_version() < scram_fixed_in)
      spdlog::warn("input from Kafka: {}={} cannot authenticate to Kafka 4 "
                   "with librdkafka {}, even with the right password. Install "
                   "librdkafka 2.6.1 or later, or use PLAIN over TLS or a "
                   "client certificate",
                   name, found->second, rd_kafka_version_str());
}

void warning_log::add(std::string_view subject) {
  latest_ = subject;
  log(subject, ordinary_);
}

void warning_log::add_important(std::string_view subject) {
  log(subject, important_);
}

void warning_log::log(std::string_view subject, log_limit& limit) {
  ++count_;
  if (const auto now = steady_clock::now();
      now - limit.since > milliseconds{60'000})
    limit = {now, {}};
  // librdkafka alternates between a few messages for one problem.
  if (is_silent_ || limit.lines.size() == lines_a_minute
      || std::ranges::find(limit.lines, subject) != limit.lines.end())
    return;
  limit.lines.emplace_back(subject);
  spdlog::warn("input from Kafka: {}{}", subject,
               limit.lines.size() == lines_a_minute
                   ? " (suppressing further messages for a minute)"
                   : "");
}

void warning_log::post(std::string subject) {
  if (posted_.push(std::move(subject)) == common::push_result::full)
    ++count_;
}

void warning_log::flush() {
  for (const auto& each : posted_.take_all())
    add(each);
}

result<std::unique_ptr<consumer>>
consumer::join(const properties& input, const std::string& topic,
               std::shared_ptr<warning_log> warning_sink) {
  const auto handle =
      make_handle({&defaults(), &input, &fixed()}, warning_sink.get());
  MUSTER_TRY(handle);
  rd_kafka_poll_set_consumer(*handle);
  std::unique_ptr<consumer> made(
      new consumer(*handle, topic, std::move(warning_sink)));
  const auto wanted =
      list_of(topic, {{RD_KAFKA_PARTITION_UA, RD_KAFKA_OFFSET_INVALID}});
  MUSTER_TRY(checked(rd_kafka_subscribe(*handle, wanted.get())));
  return made;
}

consumer::consumer(rd_kafka_s* handle, std::string topic,
                   std::shared_ptr<warning_log> warning_sink)
    : handle_(handle), queue_(rd_kafka_queue_get_consumer(handle)),
      topic_(std::move(topic)), warning_sink_(std::move(warning_sink)) {}

consumer::~consumer() {
  // A blocking close would wait for brokers that may be gone.
  auto* last = rd_kafka_queue_new(handle_);
  auto* refusal = rd_kafka_consumer_close_queue(handle_, last);
  const auto end = steady_clock::now() + leave_within;
  while (refusal == nullptr && rd_kafka_consumer_closed(handle_) == 0
         && steady_clock::now() < end) {
    const event_ptr event(rd_kafka_queue_poll(last, 10));
    if (rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_REBALANCE)
      rd_kafka_assign(handle_, nullptr);
  }
  if (refusal != nullptr)
    rd_kafka_error_destroy(refusal);
  rd_kafka_queue_destroy(last);
  rd_kafka_queue_destroy(queue_);
  destroy_consumer(handle_, warning_sink_);
}

consumer::polled_events consumer::poll(milliseconds wait) {
  warning_sink_->flush();
  polled_events out;
  std::size_t bytes = 0;
  for (std::size_t taken = 0;
       taken < batch_records && bytes < batch_bytes && !out.share; ++taken) {
    const event_ptr event(rd_kafka_queue_poll(
        queue_, taken == 0 ? static_cast<int>(wait.count()) : 0));
    if (!event)
      break;
    if (rd_kafka_event_type(event.get()) != RD_KAFKA_EVENT_FETCH) {
      handle_event(event.get(), out);
    } else if (const auto* message = rd_kafka_event_message_next(event.get())) {
      bytes += message->key_len + message->len;
      out.records.push_back(record_of(*message));
      polled_[message->partition] = message->offset;
    }
  }
  return out;
}

void consumer::handle_event(rd_kafka_op_s* event, polled_events& into) {
  const auto kind = rd_kafka_event_type(event);
  const auto code = rd_kafka_event_error(event);
  if (kind == RD_KAFKA_EVENT_REBALANCE) {
    auto& share = into.share.emplace();
    const auto* list = rd_kafka_event_topic_partition_list(event);
    is_revoked_ = code != RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
    if (!is_revoked_)
      for (int i = 0; i < list->cnt; ++i)
        share.push_back(list->elems[i].partition);
  } else if (kind == RD_KAFKA_EVENT_OFFSET_COMMIT) {
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR)
      return;
    into.commit_failed = true;
    warning_sink_->add(std::string("cannot commit offsets: ")
                       + rd_kafka_err2str(code));
  } else if (kind == RD_KAFKA_EVENT_ERROR
             && code != RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) {
    warning_sink_->add(rd_kafka_event_error_string(event));
    into.is_broken |= rd_kafka_event_error_is_fatal(event) != 0;
  }
}

result<void> consumer::assign(const offsets& from) {
  polled_.clear();
  // A revocation needs null; with an empty list the whole group waits forever.
  if (is_revoked_)
    return checked(rd_kafka_assign(handle_, nullptr));
  auto starts = from;
  // An explicit offset 0 is an error once retention has removed that record.
  for (auto& [partition, offset] : starts)
    if (offset == 0)
      offset = RD_KAFKA_OFFSET_BEGINNING;
  return checked(rd_kafka_assign(handle_, list_of(topic_, starts).get()));
}

result<void> consumer::rewind(std::int32_t partition) {
  // librdkafka reports the old position until the next record arrives.
  polled_[partition] = std::numeric_limits<std::int64_t>::max();
  // Its successor, `rd_kafka_seek_partitions`, times out at once in 2.0.
  const owned<rd_kafka_topic_t, rd_kafka_topic_destroy> topic(
      rd_kafka_topic_new(handle_, topic_.c_str(), nullptr));
  if (!topic)
    return checked(rd_kafka_last_error());
  return checked(
      rd_kafka_seek(topic.get(), partition, RD_KAFKA_OFFSET_BEGINNING, 1'000));
}

void consumer::commit(const offsets& next) {
  // The response arrives as an event only if a queue is named.
  rd_kafka_commit_queue(handle_, list_of(topic_, next).get(), queue_, nullptr,
                        nullptr);
}

std::optional<std::int64_t> consumer::end_of(std::int32_t partition) const {
  std::int64_t low = -1;
  std::int64_t high = -1;
  rd_kafka_get_watermark_offsets(handle_, topic_.c_str(), partition, &low,
                                 &high);
  return high < 0 ? std::nullopt : std::optional(high);
}

std::int64_t consumer::skip_markers(std::int32_t partition,
                                    std::int64_t next) const {
  if (const auto last = polled_.find(partition);
      last != polled_.end() && last->second >= next)
    return next;
  return std::max(next, position_of(handle_, topic_, partition));
}

result<std::unique_ptr<prober>> prober::open(const properties& input,
                                             const std::string& topic) {
  auto outside = input;
  outside.erase("group.id");
  const properties own{{"enable.partition.eof", "true"},
                       {"isolation.level", "read_uncommitted"},
                       {"consume.callback.max.messages", "1"},
                       {"fetch.wait.max.ms", "10"},
                       {"fetch.min.bytes", "1"},
                       {"fetch.error.backoff.ms", "100"},
                       {"max.partition.fetch.bytes", "16384"},
                       // A full queue would delay the next probe by a second.
                       {"queued.min.messages", "100000"}};
  const auto handle =
      make_handle({&defaults(), &outside, &fixed(), &own}, nullptr);
  MUSTER_TRY(handle);
  auto* its = rd_kafka_topic_new(*handle, topic.c_str(), nullptr);
  if (its == nullptr) {
    const auto why = checked(rd_kafka_last_error());
    rd_kafka_destroy(*handle);
    return std::unexpected(why.error());
  }
  return std::unique_ptr<prober>(new prober(*handle, its));
}

prober::~prober() {
  rd_kafka_topic_destroy(topic_);
  rd_kafka_destroy(handle_);
}

result<bool> prober::is_partition_replaced(std::int32_t partition,
                                           std::int64_t offset,
                                           std::uint64_t mark,
                                           const std::stop_token& stop) {
  if (rd_kafka_consume_start(topic_, partition, offset) != 0)
    return fail(errc::unavailable, rd_kafka_err2str(rd_kafka_last_error()));
  result<bool> verdict = fail(errc::unavailable, "no broker responded");
  auto end = steady_clock::now() + look_within;
  bool is_skipped = false;
  while (steady_clock::now() < end && !stop.stop_requested()) {
    const message_ptr found(rd_kafka_consume(topic_, partition, 50));
    if (!found)
      continue;
    const bool is_end = found->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
    if (!is_end && found->err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      verdict = fail(errc::unavailable, rd_kafka_message_errstr(found.get()));
    } else if (found->offset != offset) {
      // A fetch beyond the end restarts at the beginning.
      verdict = found->offset < offset;
      is_skipped = found->offset > offset;
      break;
    } else if (!is_end) {
      verdict = record_of(*found).mark() != mark;
      break;
    } else {
      // The partition is one record short. A new leader looks the same until
      // its followers have caught up, so keep waiting.
      verdict = true;
      end = steady_clock::now() + short_for;
    }
  }
  rd_kafka_consume_stop(topic_, partition);
  if (stop.stop_requested())
    return fail(errc::cancelled, "the node is stopping");
  // Either the record was removed, or another topic has a marker in its place.
  return is_skipped ? is_marker(partition, offset, stop) : verdict;
}

/// librdkafka hides transaction markers, but they move its position. So this
/// serves one queue entry at a time, and watches the position.
result<bool> prober::is_marker(std::int32_t partition, std::int64_t offset,
                               const std::stop_token& stop) {
  // Drops what earlier fetches left in the queue, including their markers.
  const message_ptr outdated(rd_kafka_consume(topic_, partition, 0));
  if (rd_kafka_consume_start(topic_, partition, offset) != 0)
    return fail(errc::unavailable, rd_kafka_err2str(rd_kafka_last_error()));
  const auto on_message = [](rd_kafka_message_t* message, void* seen) {
    *static_cast<bool*>(seen) =
        message->err == RD_KAFKA_RESP_ERR_NO_ERROR
        || message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
  };
  result<bool> verdict = fail(errc::unavailable, "no broker responded");
  const auto end = steady_clock::now() + look_within;
  while (!verdict && steady_clock::now() < end && !stop.stop_requested()) {
    bool has_message = false;
    if (rd_kafka_consume_callback(topic_, partition, 50, on_message,
                                  &has_message)
        < 0)
      break;
    if (has_message)
      verdict = false;
    else if (position_of(handle_, rd_kafka_topic_name(topic_), partition)
             == offset + 1)
      verdict = true;
  }
  rd_kafka_consume_stop(topic_, partition);
  return verdict;
}

result<void> prober::check_topic() {
  constexpr int timeout_ms = 1'000;
  const rd_kafka_metadata_t* found = nullptr;
  if (rd_kafka_metadata(handle_, 0, topic_, &found, timeout_ms)
      != RD_KAFKA_RESP_ERR_NO_ERROR)
    return fail(errc::unavailable, "no broker responded");
  const owned<const rd_kafka_metadata_t, rd_kafka_metadata_destroy> metadata(
      found);
  return checked(metadata->topic_cnt == 1
                     ? metadata->topics[0].err
                     : RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
}

void prober::discard_events() {
  rd_kafka_poll(handle_, 0);
}

} // namespace muster::memquorum::kafka
