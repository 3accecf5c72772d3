#include "actors/core/model/memquorum/domain.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "actors/core/model/check.hpp"
#include "actors/core/model/memquorum/glob.hpp"
#include "actors/core/model/memquorum/value_row.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model {

namespace {

using key_codec::encode;
using namespace pb::memory;
using bounds = memory_domain;

std::string all_streams(std::string_view /*key*/, const Stream& /*row*/) {
  return "all";
}

std::string stream_of(std::string_view key, const Group& /*row*/) {
  std::string topic;
  key_codec::take(key, topic);
  return encode(topic);
}

constexpr table_id values = memory::value_table;
using position_table = table<table_id{131}, Position>;
using stream_count = counting_index<table_id{133}, all_streams>;
using stream_table = table<bounds::streams, Stream, stream_count>;
using entry_table = table<table_id{134}, Entry>;
using group_count = counting_index<table_id{136}, stream_of>;
using group_table = table<table_id{135}, Group, group_count>;

/// Limits the work for one page of keys, so that other readers are not blocked.
constexpr std::size_t page_steps_max = 2'000'000;
constexpr std::size_t row_steps = 200;

std::uint64_t count_of(const state_reader& state, table_id counts,
                       std::string_view key) {
  const auto count = state.get(counts, key);
  return count ? parse_count(*count) : 0;
}

// -- values -------------------------------------------------------------------

result<void> check_write(const Write& write) {
  MUSTER_TRY(memory::check_key(write.user(), write.key()));
  return memory::check_value(write.value());
}

result<void> check_consumed(const Consumed& consumed) {
  const auto& through = consumed.through();
  if (through.topic().empty() || through.partition() < 0)
    return missing("topic and partition");
  for (const auto& item : consumed.records())
    MUSTER_TRY(check_write(item.write()));
  return {};
}

/// Returns whether a key was deleted.
bool store(state_writer& state, const Write& write) {
  const auto key = memory::value_row(write.user(), write.key());
  if (write.has_value()) {
    state.put(values, key, write.value());
    return false;
  }
  if (!state.get(values, key))
    return false;
  state.erase(values, key);
  return true;
}

applied consume(const apply_step& step, const Consumed& consumed) {
  const auto& through = consumed.through();
  const auto key =
      encode(through.topic(), static_cast<std::uint64_t>(through.partition()));
  const auto was = position_table::get(step.state, key);
  if (was && was->epoch() > through.epoch())
    return step.refuse(errc::aborted, "the topic has been recreated");
  const bool goes_on = was && was->epoch() == through.epoch();
  std::uint64_t count = 0;
  for (const auto& item : consumed.records()) {
    if (goes_on && item.offset() <= was->offset())
      continue;
    store(step.state, item.write());
    ++count;
  }
  if (!goes_on || through.offset() > was->offset())
    position_table::put(step.state, key, through);
  return step.done(count, was.has_value());
}

void read_keys(const state_reader& state, const Read::Keys& what,
               Found& answer) {
  const memory::glob wanted(what.pattern());
  const auto user = encode(what.user());
  const auto prefix = user + wanted.prefix();
  std::size_t steps = 0;
  const auto visit = [&](std::string_view row, std::string_view value) {
    if (!row.starts_with(prefix))
      return false;
    const auto key = row.substr(user.size());
    if (steps >= page_steps_max) {
      answer.set_next_key(std::string(key));
      return false;
    }
    steps += row_steps + key.size() + value.size() / 16;
    if (wanted.matches(key, steps))
      answer.add_keys(std::string(key));
    return true;
  };
  state.scan(values, std::max(prefix, user + what.from()), visit);
}

// -- streams ------------------------------------------------------------------

result<void> check_topic(const std::string& topic) {
  return topic.empty() ? result<void>{} : memory::check_name("topic", topic);
}

result<void> check_append(const Append& append) {
  MUSTER_TRY(check_topic(append.topic()));
  const auto& key = append.entry().key();
  if (!key.empty())
    MUSTER_TRY(memory::check_name("key", key, memory::key_bytes_max));
  return memory::check_value(append.entry().value());
}

result<void> check_turn(const Turn& turn) {
  MUSTER_TRY(check_topic(turn.topic()));
  if (turn.member() == 0)
    return missing("member");
  return memory::check_name("groupId", turn.group());
}

void drop_oldest(state_writer& state, const std::string& topic, Stream& stream,
                 std::uint64_t entries_max = bounds::stream_entries_max) {
  while (stream.end() - stream.first() > entries_max
         || stream.bytes() > bounds::stream_bytes_max) {
    const auto key = encode(topic, stream.first());
    const auto oldest = state.get(entry_table::id, key);
    if (!oldest)
      corrupt("a stream lacks an entry");
    state.erase(entry_table::id, key);
    stream.set_bytes(stream.bytes() - oldest->size());
    stream.set_first(stream.first() + 1);
  }
}

applied append(const apply_step& step, const Append& what) {
  const auto& topic = what.topic();
  const auto was = stream_table::get(step.state, encode(topic));
  auto stream = was.value_or(Stream{});
  const auto entry = to_bytes(what.entry());
  const auto offset = stream.end();
  if (what.has_at() && what.at() != offset) {
    if (step.state.get(entry_table::id, encode(topic, what.at())) == entry)
      return step.done(what.at(), true);
    return step.refuse(errc::aborted,
                       "the next offset is " + std::to_string(offset));
  }
  if (!was
      && count_of(step.state, stream_count::id, "all") >= bounds::streams_max)
    return step.refuse(errc::resource_exhausted,
                       "the shard has " + std::to_string(bounds::streams_max)
                           + " topics, which is the limit");
  step.state.put(entry_table::id, encode(topic, offset), entry);
  stream.set_end(offset + 1);
  stream.set_bytes(stream.bytes() + entry.size());
  drop_oldest(step.state, topic, stream);
  stream_table::put(step.state, encode(topic), stream, was);
  return step.done(offset, false);
}

applied drop_topic(const apply_step& step, const std::string& topic) {
  const auto key = encode(topic);
  const auto was = stream_table::get(step.state, key);
  if (was) {
    auto stream = *was;
    const auto entries = stream.end() - stream.first();
    const auto left = entries - std::min(entries, bounds::dropped_at_once_max);
    drop_oldest(step.state, topic, stream, left);
    if (left != 0) {
      stream_table::put(step.state, key, stream, was);
      return step.done(left, true);
    }
    stream_table::erase(step.state, key, *was);
  }
  const auto groups = group_table::erase_prefix(step.state, key);
  return step.done(0, was.has_value() || groups != 0);
}

bool make_room_for_group(const apply_step& step, const std::string& topic) {
  const auto has_room = [&] {
    return count_of(step.state, group_count::id, encode(topic))
           < bounds::groups_max;
  };
  if (has_room())
    return true;
  const auto all =
      group_table::read(step.state, encode(topic), {}, bounds::groups_max);
  for (const auto& [key, group] : all.rows)
    if (step.time_ms >= group.seen_ms() + bounds::group_kept_ms)
      group_table::erase(step.state, key, group);
  return has_room();
}

applied take_turn(const apply_step& step, const Turn& turn) {
  const auto key = encode(turn.topic(), turn.group());
  const auto was = group_table::get(step.state, key);
  if (!was && !make_room_for_group(step, turn.topic()))
    return step.refuse(errc::resource_exhausted,
                       "the stream has " + std::to_string(bounds::groups_max)
                           + " groups, which is the limit");
  auto group = was.value_or(Group{});
  if (group.member() != turn.member()
      && !bounds::is_lease_free(group, step.time_ms))
    return step.refuse(errc::aborted,
                       "another member of the group holds the lease");
  // The position of a former member may be in a stream that was deleted since.
  if (group.member() == turn.member()
      || !is_set_active(step.state, bounds::drop_command_set))
    group.set_next(std::max(group.next(), turn.next()));
  group.set_member(turn.leaves() ? 0 : turn.member());
  group.set_seen_ms(step.time_ms);
  group_table::put(step.state, key, group, was);
  return step.done(group.next(), was.has_value());
}

void read_entries(const state_reader& state, const Read::Entries& what,
                  Found& answer) {
  auto stream = stream_table::get(state, encode(what.topic()));
  if (!stream)
    return;
  *answer.mutable_stream() = std::move(*stream);
  const auto from = std::max(what.from(), answer.stream().first());
  if (from >= answer.stream().end())
    return;
  auto left = std::min<std::uint64_t>(
      answer.stream().end() - from,
      std::clamp(what.count(), 1U, bounds::page_entries_max));
  std::size_t bytes = 0;
  state.scan(entry_table::id, encode(what.topic(), from),
             [&](std::string_view /*key*/, std::string_view entry) {
               bytes += entry.size();
               if (bytes > bounds::page_bytes_max && answer.entries_size() != 0)
                 return false;
               *answer.add_entries() = entry_table::parse(entry);
               return --left != 0;
             });
}

/// A subscription makes a group even for a topic that has no stream.
void read_topics(const state_reader& state, Found& answer) {
  std::map<std::string, Found::Topic> by_key;
  auto streams = stream_table::read(state, {}, {}, bounds::streams_max);
  for (auto& [key, stream] : streams.rows)
    *by_key[key].mutable_stream() = std::move(stream);
  const auto counts =
      read_page(state, group_count::id, {}, {}, 2 * bounds::streams_max);
  for (const auto& [key, count] : counts.rows)
    by_key[key].set_groups(parse_count(count));
  for (auto& [key, topic] : by_key) {
    key_codec::decode(key, *topic.mutable_name());
    *answer.add_topics() = std::move(topic);
  }
}

} // namespace

result<void> memory_domain::check(const Change& change) {
  switch (change.what_case()) {
  case Change::kWrite:
    return check_write(change.write());
  case Change::kConsumed:
    return check_consumed(change.consumed());
  case Change::kAppend:
    return check_append(change.append());
  case Change::kTurn:
    return check_turn(change.turn());
  case Change::kDrop:
    return check_topic(change.drop().topic());
  case Change::kDropPositions:
    return memory::check_name("topic", change.drop_positions());
  case Change::WHAT_NOT_SET:
    break;
  }
  return missing("shard operation");
}

applied memory_domain::apply(const apply_step& step, const Change& change) {
  switch (change.what_case()) {
  case Change::kWrite:
    return step.done(0, store(step.state, change.write()));
  case Change::kConsumed:
    return consume(step, change.consumed());
  case Change::kAppend:
    return append(step, change.append());
  case Change::kTurn:
    return take_turn(step, change.turn());
  case Change::kDrop:
    return drop_topic(step, change.drop().topic());
  case Change::kDropPositions:
    return step.done(0, position_table::erase_prefix(
                            step.state, encode(change.drop_positions()))
                            != 0);
  case Change::WHAT_NOT_SET:
    break;
  }
  return step.refuse(errc::unimplemented, "unknown shard operation");
}

void memory_domain::query(const state_reader& state, const Read& request,
                          Found& output) {
  if (request.has_value()) {
    const auto key =
        memory::value_row(request.value().user(), request.value().key());
    if (auto value = state.get(values, key))
      output.set_value(std::move(*value));
  } else if (request.has_keys()) {
    read_keys(state, request.keys(), output);
  } else if (request.has_entries()) {
    read_entries(state, request.entries(), output);
  } else if (request.has_topics()) {
    read_topics(state, output);
  } else if (request.has_group()) {
    const auto key = encode(request.group().topic(), request.group().group());
    if (auto group = group_table::get(state, key))
      *output.mutable_group() = std::move(*group);
  } else if (request.has_positions_of()) {
    scan_prefix(state, position_table::id, encode(request.positions_of()),
                [&output](std::string_view /*key*/, std::string_view row) {
                  *output.add_positions() = position_table::parse(row);
                  return true;
                });
  }
}

} // namespace muster::model
