#include "actors/core/model/config/admin.hpp"

#include <algorithm>
#include <limits>

#include "actors/core/base/md5.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/capacities.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/parts.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::model {

namespace {

using question = pb::ConfigQuestion;
using findings = pb::ConfigFindings;

constexpr auto nid_max = std::numeric_limits<std::uint64_t>::max();

table_id table_of(const pb::CapacityName& of) {
  return of.is_namespace() ? space_capacity_table::id
                           : group_capacity_table::id;
}

std::optional<pb::CapacityRecord> capacity_of(const state_reader& state,
                                              const pb::CapacityName& of) {
  const auto stored = state.get(table_of(of), key_codec::encode(of.name()));
  if (!stored)
    return std::nullopt;
  return group_capacity_table::parse(*stored);
}

/// Returns nullopt if the key is not that of a history row.
std::optional<std::uint64_t> nid_in(std::string_view key) {
  config_key config;
  std::uint64_t inverted = 0;
  if (!key_codec::decode(key, config.space, config.group, config.data_id,
                         inverted))
    return std::nullopt;
  return ~inverted;
}

// -- changes ------------------------------------------------------------------

template <class Command>
Command begun_from(const pb::ConfigChange& change) {
  Command out;
  *out.mutable_key() = change.key();
  out.set_user(change.user());
  out.set_source_ip(change.source_ip());
  return out;
}

/// Builds a publish command that keeps everything but the content.
pb::ConfigPublish republication(const pb::ConfigChange& change,
                                const pb::ConfigRecord& was) {
  auto out = begun_from<pb::ConfigPublish>(change);
  out.set_type(was.type().empty() ? "text" : was.type());
  copy_fields(was, out, detail_fields);
  return out;
}

applied put_metadata(const apply_step& step, const pb::ConfigChange& change) {
  const auto was = config_table::get(step.state, key_of(change.key()));
  if (!was)
    return step.refuse(errc::not_found, "there is no such config");
  auto again = republication(change, *was);
  again.set_content(was->content());
  again.set_md5(was->md5());
  again.set_encrypted_data_key(was->encrypted_data_key());
  if (change.metadata().has_description())
    again.set_description(change.metadata().description());
  if (change.metadata().has_tags())
    again.set_tags(change.metadata().tags());
  return config_domain::apply(step, again);
}

applied change_part(const apply_step& step, const pb::ConfigChange& change) {
  const auto& part = change.part();
  const auto config = key_of(change.key());
  if (auto allowed = check_writer(step.state, config, owner_kind::none);
      !allowed)
    return step.refuse(std::move(allowed.error()));
  const auto key = config + key_codec::encode(part.name());
  const bool existed = step.state.get(config_part_table, key).has_value();
  draft_state draft(step.state);
  if (part.has_content())
    draft.put(config_part_table, key, part.content());
  else if (existed)
    draft.erase(config_part_table, key);
  else
    return step.done(0, false);

  std::string whole;
  std::uint64_t count = 0;
  scan_prefix(draft, config_part_table, config,
              [&](std::string_view, std::string_view content) {
                whole.append(count++ > 0 ? part_separator : "").append(content);
                return true;
              });
  if (!existed && count > part.parts_max())
    return step.refuse(errc::out_of_range,
                       "too many parts; the limit is "
                           + std::to_string(part.parts_max()));
  if (part.has_content() && whole.size() > part.whole_bytes_max())
    return step.refuse(errc::out_of_range,
                       "the total size of the parts exceeds "
                           + std::to_string(part.whole_bytes_max()) + " bytes");
  draft.write_to(step.state);
  if (count == 0)
    return config_domain::apply(step, begun_from<pb::ConfigRemove>(change));
  auto merged = republication(
      change,
      config_table::get(step.state, config).value_or(pb::ConfigRecord{}));
  merged.set_md5(plain_md5_hex(whole));
  merged.set_content(std::move(whole));
  if (part.has_app_name())
    merged.set_app_name(part.app_name());
  return config_domain::apply(step, merged);
}

applied put_capacity(const apply_step& step,
                     const pb::ConfigChange::Capacity& given) {
  const auto was = capacity_of(step.state, given.of());
  auto row = was.value_or(pb::CapacityRecord{});
  if (given.has_quota())
    row.set_quota(given.quota());
  if (given.has_max_size())
    row.set_max_size(given.max_size());
  if (given.has_max_aggr_count())
    row.set_max_aggr_count(given.max_aggr_count());
  if (given.has_max_aggr_size())
    row.set_max_aggr_size(given.max_aggr_size());
  if (!was)
    row.set_create_time_ms(step.time_ms);
  row.set_modify_time_ms(step.time_ms);
  row.set_revision(step.index.value);
  step.state.put(table_of(given.of()), key_codec::encode(given.of().name()),
                 to_bytes(row));
  return step.done(0, was.has_value());
}

applied remove_excess(const apply_step& step, const pb::HistoryExcess& rows) {
  const auto count = std::min(rows.keys_size(), rows.change_times_ms_size());
  for (int i = 0; i < count; ++i)
    if (const auto nid = nid_in(rows.keys(i))) {
      pb::HistoryRecord indexed;
      indexed.set_nid(*nid);
      indexed.set_change_time_ms(rows.change_times_ms(i));
      history_table::erase(step.state, rows.keys(i), indexed);
    }
  return step.done(0, count > 0);
}

// -- queries ------------------------------------------------------------------

/// Runs one query.
class inquiry {
public:
  inquiry(const state_reader& state, const question& what, findings& answer)
      : state_(state), what_(what), answer_(answer),
        config_(key_of(what.key())) {}

  /// The result's `name` says where to change a config that is read-only.
  void find_config() {
    add_config(config_);
    if (answer_.rows().empty())
      return;
    if (const auto owner = owner_of(state_, config_))
      answer_.mutable_rows(0)->set_name(owner.refusal());
  }

  void find_by_ids() {
    for (const auto id : what_.ids()) {
      if (portion_.is_used_up())
        return;
      answer_.set_total(answer_.total() + 1);
      if (what_.kind() == question::CHANGES) {
        if (const auto row = get(table_id::history, history_key(config_, id)))
          add_change(history_table::parse(*row));
      } else if (const auto key =
                     get(table_id::config_by_id, key_codec::encode(id))) {
        add_config(*key);
      }
    }
  }

  /// Finds gray versions or parts.
  void find_named(table_id in) {
    const auto prefix = what_.name().empty()
                            ? config_
                            : config_ + key_codec::encode(what_.name());
    scan_prefix(state_, in, prefix,
                [&](std::string_view key, std::string_view value) {
                  auto& row = *answer_.add_rows();
                  if (!key_codec::decode(key.substr(config_.size()),
                                         *row.mutable_name()))
                    corrupt("name of a gray or part does not parse");
                  if (in == table_id::gray)
                    *row.mutable_gray() = shown(gray_table::parse(value));
                  else
                    row.mutable_config()->set_content(std::string(value));
                  return true;
                });
  }

  /// History rows do not store their config's id. A deleted config's id is
  /// below the nid of its deletion and above the nids of earlier deletions.
  void find_last_change() {
    const auto now = config_table::get(state_, config_);
    if (!now || now->id() != what_.id())
      return find_next([](const pb::HistoryRecord& row) {
        return row.gray_name().empty() && row.op() == "D";
      });
    visit_changes(nid_max, 0, [&](pb::HistoryRecord& row) {
      if (row.gray_name().empty())
        add_change(std::move(row));
      return answer_.rows().empty();
    });
  }

  /// Scans only move toward older rows, so this searches doubling spans.
  template <class Wanted>
  void find_next(const Wanted& is_wanted) {
    std::optional<pb::HistoryRecord> oldest;
    auto span = make_id(partition_id{0}, log_index{1});
    for (auto after = what_.id();
         !oldest && after < nid_max && answer_.refusal().empty();
         span += std::min(span, nid_max - span)) {
      const auto upto = after + std::min(span, nid_max - after);
      visit_changes(upto, after, [&](pb::HistoryRecord& row) {
        if (is_wanted(row))
          oldest = std::move(row);
        return true;
      });
      after = upto;
    }
    if (oldest)
      add_change(std::move(*oldest));
  }

  void find_excess() {
    auto at = what_.cursor();
    auto& excess = *answer_.mutable_excess();
    excess.set_kept(at.kept());
    std::string owner(config_of_history(at.from()));
    state_.scan(table_id::history, what_.cursor().from(),
                [&](std::string_view key, std::string_view value) {
                  if (config_of_history(key) != owner) {
                    owner = config_of_history(key);
                    at.set_newer(0);
                  }
                  if (portion_.is_used_up()) {
                    at.set_from(std::string(key));
                    *answer_.mutable_cursor() = at;
                    return false;
                  }
                  portion_.count(value.size());
                  if (at.newer() >= at.kept()) {
                    excess.add_keys(std::string(key));
                    excess.add_change_times_ms(
                        history_table::parse(value).change_time_ms());
                  }
                  at.set_newer(at.newer() + 1);
                  return true;
                });
  }

private:
  std::optional<std::string> get(table_id in, std::string_view key) {
    auto found = state_.get(in, key);
    portion_.count(found ? found->size() : 0);
    return found;
  }

  template <class Record>
  Record shown(Record record) const {
    if (!what_.with_content())
      record.clear_content();
    return record;
  }

  void add_config(const std::string& key) {
    const auto stored = get(table_id::config, key);
    if (!stored)
      return;
    auto& row = *answer_.add_rows();
    auto names = parse_config_key(key);
    row.mutable_key()->set_namespace_id(std::move(names.space));
    row.mutable_key()->set_group(std::move(names.group));
    row.mutable_key()->set_data_id(std::move(names.data_id));
    *row.mutable_config() = shown(config_table::parse(*stored));
  }

  /// The result's `name` is the author of the row's content.
  void add_change(pb::HistoryRecord row) {
    auto& found = *answer_.add_rows();
    found.set_name(content_author(state_, config_, row));
    *found.mutable_history() = shown(std::move(row));
  }

  /// Visits the rows with `after` < nid <= `upto`, newest first.
  template <class Visitor>
  void visit_changes(std::uint64_t upto, std::uint64_t after,
                     const Visitor& visit) {
    const auto end = history_key(config_, after);
    state_.scan(
        table_id::history, history_key(config_, upto),
        [&](std::string_view key, std::string_view value) {
          if (key >= end)
            return false;
          if (portion_.is_used_up()) {
            answer_.set_refusal(
                "too many history entries to search; list the history instead");
            return false;
          }
          // Contents are discounted, because this query cannot be resumed.
          portion_.count(value.size() / 16);
          auto row = history_table::parse(value);
          return visit(row);
        });
  }

  const state_reader& state_;
  const question& what_;
  findings& answer_;
  const std::string config_;
  read_portion portion_;
};

} // namespace

result<void> config_admin_domain::check(const pb::ConfigChange& command) {
  if (command.has_excess()) {
    const auto is_key = [](const auto& key) { return nid_in(key).has_value(); };
    return std::ranges::all_of(command.excess().keys(), is_key)
               ? result<void>{}
               : missing("key of the history entry");
  }
  if (command.has_capacity())
    return {};
  if (!command.has_metadata() && command.part().name().empty())
    return missing("name of the part");
  return config_domain::check(begun_from<pb::ConfigRemove>(command));
}

applied config_admin_domain::apply(const apply_step& step,
                                   const pb::ConfigChange& command) {
  switch (command.what_case()) {
  case pb::ConfigChange::kMetadata:
    return put_metadata(step, command);
  case pb::ConfigChange::kPart:
    return change_part(step, command);
  case pb::ConfigChange::kCapacity:
    return put_capacity(step, command.capacity());
  case pb::ConfigChange::kExcess:
    return remove_excess(step, command.excess());
  case pb::ConfigChange::WHAT_NOT_SET:
    break;
  }
  return step.refuse(errc::unimplemented, "unknown change type");
}

void config_admin_domain::query(const state_reader& state, const question& what,
                                findings& answer) {
  inquiry asked(state, what, answer);
  switch (what.kind()) {
  case question::CONFIG:
    return asked.find_config();
  case question::CONFIGS:
  case question::CHANGES:
    return asked.find_by_ids();
  case question::GRAYS:
    return asked.find_named(table_id::gray);
  case question::PARTS:
    return asked.find_named(config_part_table);
  case question::LAST_CHANGE:
    return asked.find_last_change();
  case question::NEXT_CHANGE:
    return asked.find_next([&what](const pb::HistoryRecord& row) {
      return row.gray_name() == what.name();
    });
  case question::EXCESS:
    return asked.find_excess();
  case question::CAPACITY:
    if (auto found = capacity_of(state, what.capacity()))
      *answer.add_rows()->mutable_group_capacity() = std::move(*found);
    return;
  default:
    return answer.set_refusal("unknown query type");
  }
}

} // namespace muster::model
