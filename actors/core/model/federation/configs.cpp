// Copies of other datacenters' configs, in the config partitions.
#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/federation/entries.hpp"
#include "actors/core/model/config/overlay.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/federation/rules.hpp"
#include "actors/core/model/late_change.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::federated {

namespace {
namespace config_copies {

using marker_table = table<marker_table_id, wire::Home>;
using received_table = table<received_table_id, wire::Received>;
using conflict_table = table<conflict_table_id, wire::Conflict>;

template <class Record>
Record portable(Record record) {
  record.clear_id();
  record.clear_revision();
  if constexpr (requires { record.clear_gray_count(); })
    record.clear_gray_count();
  return record;
}

struct stored_config {
  wire::Config config;
  std::uint64_t revision = 0; ///< of its last change
};

stored_config load(const state_reader& state, std::string_view key) {
  stored_config out;
  auto formal = config_table::get(state, key);
  out.revision = formal ? formal->revision() : 0;
  if (!formal || formal->gray_count() > 0)
    scan_prefix(
        state, gray_table::id, key,
        [&](std::string_view row, std::string_view value) {
          auto& gray = *out.config.add_grays();
          if (!key_codec::decode(row.substr(key.size()), *gray.mutable_name()))
            corrupt("gray key does not parse");
          auto record = gray_table::parse(value);
          out.revision = std::max(out.revision, record.revision());
          *gray.mutable_record() = portable(std::move(record));
          return true;
        });
  if (formal)
    *out.config.mutable_formal() = portable(std::move(*formal));
  return out;
}

std::uint64_t digest_of(wire::Config config) {
  if (!config.has_formal() && config.grays().empty())
    return 0;
  // The MD5 stands for the content.
  if (config.has_formal())
    config.mutable_formal()->clear_content();
  for (auto& gray : *config.mutable_grays())
    gray.mutable_record()->clear_content();
  return federation::digest_of(to_bytes(config));
}

const pb::GrayRecord* gray_named(const wire::Config& in,
                                 std::string_view name) {
  const auto found =
      std::ranges::find(in.grays(), name, &wire::Config::Gray::name);
  return found != in.grays().end() ? &found->record() : nullptr;
}

bool removes_grays_unannounced(const wire::ConfigCopy& copy,
                               const wire::Config& was) {
  return !copy.removes_grays()
         && std::ranges::any_of(was.grays(), [&](const auto& gray) {
              return gray_named(copy.config(), gray.name()) == nullptr;
            });
}

/// Replaces one config. All changed versions share one history row, which the
/// last one fills.
class replacement {
public:
  replacement(const apply_step& step, const wire::ConfigCopy& copy)
      : step_(step), key_(key_of(copy.key())), wanted_(copy.config()),
        remover_("datacenter " + copy.home()) {
    change_.key = to_config_key(copy.key());
  }

  applied run(const wire::Config& was) {
    for (const auto& gray : was.grays())
      if (gray_named(wanted_, gray.name()) == nullptr) {
        gray_table::erase(step_.state, gray_key(key_, gray.name()));
        write_history(step_, key_, "D", remover_, {},
                      to_history(pb::GrayRecord(gray.record()), gray.name()));
        change_.content_changed = true;
      }
    for (const auto& gray : wanted_.grays())
      put_gray(gray.name(), gray.record());
    if (wanted_.has_formal())
      put_formal(wanted_.formal());
    else
      remove_formal();
    auto out = step_.done(0, true);
    change_.now = load_config(step_.state, change_.key);
    step_.tell(out, std::move(change_));
    return out;
  }

private:
  void put_gray(const std::string& name, pb::GrayRecord record) {
    const auto key = gray_key(key_, name);
    const auto was = gray_table::get(step_.state, key);
    if (!was || to_bytes(portable(*was)) != to_bytes(record))
      write_history(step_, key_, was ? "U" : "I", record.user(),
                    record.source_ip(), to_history(was.value_or(record), name));
    change_.content_changed |= !was || !same_delivery(*was, record);
    record.set_id(was ? was->id() : step_.new_id());
    record.set_revision(step_.index.value);
    gray_table::put(step_.state, key, record);
  }

  void put_formal(pb::ConfigRecord record) {
    const auto was = config_table::get(step_.state, key_);
    if (!was || to_bytes(portable(*was)) != to_bytes(record))
      write_history(step_, key_, was ? "U" : "I", record.user(),
                    record.source_ip(), to_history(was.value_or(record)));
    change_.created = !was;
    change_.content_changed |= !was || was->content() != record.content();
    record.set_id(was ? was->id() : step_.new_id());
    record.set_revision(step_.index.value);
    record.set_gray_count(count_grays_and_overlay(step_.state, key_));
    config_table::put(step_.state, key_, record, was);
  }

  void remove_formal() {
    auto was = config_table::get(step_.state, key_);
    if (!was)
      return;
    config_table::erase(step_.state, key_, *was);
    change_.removed = change_.content_changed = true;
    // As at its home, the history must not bypass a new access key.
    if (was_copied_from(*was, apollo_manager))
      history_table::erase_prefix(step_.state, key_);
    else
      write_history(step_, key_, "D", remover_, {},
                    to_history(std::move(*was)));
  }

  const apply_step& step_;
  const std::string key_;
  const wire::Config& wanted_;
  const std::string remover_;
  config_changed change_;
};

/// Whether the stored version, with the digest `own`, was written here and has
/// not reached the home. This is the rule for commands without a source, which
/// older logs contain.
bool is_unreplicated(std::uint64_t own, const wire::ConfigCopy& copy,
                     const std::optional<wire::Received>& received,
                     const wire::Home& home) {
  if (own == copy.base() || (received && received->epoch() == home.epoch()))
    return false;
  return home.was_home() || (own != 0 && !received);
}

/// Whether the sender has seen `was`, which this cluster once received.
bool has_seen_received(const wire::ConfigCopy& copy, const wire::Config& was,
                       const wire::Received& received) {
  const auto& from = copy.source();
  // A cluster's log goes back only if its disks were reverted.
  if (from.identity() != 0 && from.identity() == received.identity())
    return from.revision() == 0 || from.revision() >= received.revision();
  // Older versions send no identity, so only the time can reveal a restore.
  if (received.identity() == 0 && received.epoch() == copy.epoch()
      && (from.identity() == 0 || !from.was_replaced()))
    return !copy.config().has_formal()
           || copy.config().formal().modify_time_ms()
                  >= was.formal().modify_time_ms();
  const auto& theirs = from.received();
  return received.revision() != 0 && theirs.revision() >= received.revision()
         && theirs.identity() == received.identity()
         && theirs.epoch() == received.epoch();
}

/// Whether the sender replaces `was`, with the digest `own`, without having
/// seen it. In doubt, it has not.
bool is_unseen(std::uint64_t own, const wire::Config& was,
               const wire::ConfigCopy& copy,
               const std::optional<wire::Received>& received,
               const wire::Home& home) {
  const auto& from = copy.source();
  const auto seen =
      from.has_received() ? from.received().digest() : copy.base();
  if (received && received->digest() == own)
    return own != 0 && own != seen && !has_seen_received(copy, was, *received);
  // It was changed here. A home that has kept its epoch has not followed since.
  if (received && received->epoch() == copy.epoch())
    return true;
  // Only a config that this cluster once sent can have been removed here.
  if (own == 0)
    return copy.base() != 0 && (received || home.was_home());
  return own != seen;
}

void keep(const apply_step& step, const wire::ConfigCopy& copy,
          const wire::Config& own) {
  wire::Conflict kept;
  *kept.mutable_key() = copy.key();
  kept.set_id(step.new_id());
  kept.set_time_ms(step.time_ms);
  kept.set_home(copy.home());
  if (own.has_formal() || !own.grays().empty())
    *kept.mutable_config() = own;
  conflict_table::put(step.state,
                      key_of(copy.key()) + key_codec::encode(kept.id()), kept);
}

std::string_view config_in_row(std::string_view row) {
  auto rest = row;
  take_config_key(rest);
  return row.substr(0, row.size() - rest.size());
}

/// The config keys of one page, from three tables. Sets `next` unless that is
/// the last page.
std::vector<std::string> page_of_keys(const state_reader& state,
                                      const wire::Read::Rows& what,
                                      std::string& next) {
  std::set<std::string> keys;
  for (const auto table :
       {config_table::id, gray_table::id, received_table_id}) {
    std::size_t rows = 0;
    std::size_t bytes = 0;
    state.scan(table, std::max(what.from(), what.prefix()),
               [&](std::string_view row, std::string_view value) {
                 if (!row.starts_with(what.prefix()))
                   return false;
                 auto key = *keys.emplace(config_in_row(row)).first;
                 bytes += value.size();
                 if (++rows < page_rows_max && bytes < page_bytes_max)
                   return true;
                 // This sorts after the key and its gray versions.
                 ++key.back();
                 if (next.empty() || key < next)
                   next = std::move(key);
                 return false;
               });
  }
  return {keys.begin(), next.empty() ? keys.end() : keys.lower_bound(next)};
}

/// A marker that names no other datacenter only keeps out older markers.
bool names_no_datacenter(const state_reader& /*state*/,
                         std::string_view /*key*/, std::string_view value) {
  const auto home = marker_table::parse(value);
  return home.datacenter().empty() && home.heir().empty();
}

/// A former home needs the row until it has compared its configs with the new
/// home's.
bool is_config_gone(const state_reader& state, std::string_view config,
                    std::string_view /*version*/) {
  const auto home = marker_table::get(
      state, key_codec::encode(parse_config_key(config).space));
  return !(home && home->was_home()) && !state.get(config_table::id, config)
         && !has_rows(state, gray_table::id, config);
}

} // namespace config_copies
} // namespace

constinit const orphan_kind markers_without_effect{
    .table = marker_table_id,
    .test_in = each_row<config_copies::names_no_datacenter>};
constinit const orphan_kind versions_without_config{
    .table = received_table_id,
    .test_in = each_row<config_copies::is_config_gone>};

applied mark_homes(const apply_step& step, const wire::Change::Homes& input) {
  using config_copies::marker_table;
  for (const auto& home : input.homes()) {
    const auto key = key_codec::encode(home.space());
    if (const auto was = marker_table::get(step.state, key);
        was && was->revision() > home.revision())
      continue;
    marker_table::put(step.state, key, home);
    const bool is_moving = home.datacenter().empty();
    if (const auto& name = is_moving ? home.heir() : home.datacenter();
        !name.empty())
      set_owner_of_space(step.state, home.space(),
                         {.kind = owner_kind::datacenter,
                          .name = name,
                          .is_moving = is_moving});
    else if (owner_of_space(step.state, home.space()).kind
             != owner_kind::bridge)
      set_owner_of_space(step.state, home.space(), {});
  }
  return step.done(0, true);
}

applied copy_config(const apply_step& step, const wire::ConfigCopy& copy) {
  using namespace config_copies;
  const auto home = marker_table::get(
      step.state, key_codec::encode(copy.key().namespace_id()));
  if (!home || home->datacenter().empty() || home->datacenter() != copy.home()
      || home->epoch() != copy.epoch())
    return step.refuse(errc::aborted, "the namespace has another home");
  const auto key = key_of(copy.key());
  const auto received = received_table::get(step.state, key);
  if (received && is_late_change(step.time_ms, received->time_ms()))
    return step.refuse(errc::aborted, "the config has a newer change");
  const auto was = load(step.state, key).config;
  if (removes_grays_unannounced(copy, was))
    return step.refuse(errc::out_of_range, "the copy removes gray versions");

  const auto own = digest_of(was);
  wire::Received now;
  now.set_epoch(copy.epoch());
  now.set_digest(digest_of(copy.config()));
  now.set_time_ms(step.time_ms);
  now.set_identity(copy.source().identity());
  now.set_revision(copy.source().revision());
  // A former home must not mistake a copied removal for one of its own.
  if (now.digest() == 0 && !home->was_home())
    received_table::erase(step.state, key);
  else
    received_table::put(step.state, key, now);
  if (own == now.digest())
    return step.done(0, false);
  if (copy.has_source() ? is_unseen(own, was, copy, received, *home)
                        : is_unreplicated(own, copy, received, *home))
    keep(step, copy, was);
  return replacement(step, copy).run(was);
}

applied apply_conflict(const apply_step& step, const wire::ConfigCopy& kept) {
  using namespace config_copies;
  const auto key = key_of(kept.key());
  if (const auto owner = owner_of(step.state, key))
    return step.refuse(errc::failed_precondition, owner.refusal());
  const auto was = load(step.state, key).config;
  if (removes_grays_unannounced(kept, was))
    return step.refuse(errc::out_of_range,
                       "the conflict removes gray versions");
  if (digest_of(was) == digest_of(kept.config()))
    return step.done(0, false);
  // It is a new write for clients, for the SQL mirror and for the copies.
  auto write = kept;
  auto& config = *write.mutable_config();
  if (config.has_formal())
    config.mutable_formal()->set_modify_time_ms(step.time_ms);
  for (auto& gray : *config.mutable_grays())
    gray.mutable_record()->set_modify_time_ms(step.time_ms);
  return replacement(step, write).run(was);
}

applied discard_conflict(const apply_step& step, const wire::Conflict& named) {
  const auto key = key_of(named.key()) + key_codec::encode(named.id());
  const bool existed = step.state.get(conflict_table_id, key).has_value();
  step.state.erase(conflict_table_id, key);
  return step.done(0, existed);
}

void read_configs(const state_reader& state, const wire::Read::Rows& query,
                  wire::Found& output) {
  using namespace config_copies;
  const auto keys =
      query.keys().empty()
          ? page_of_keys(state, query, *output.mutable_next())
          : std::vector<std::string>(query.keys().begin(), query.keys().end());
  std::size_t bytes = 0;
  for (const auto& key : keys) {
    auto [config, revision] = load(state, key);
    auto& row = *output.add_configs();
    row.set_key(key);
    row.set_revision(revision);
    if (query.with_bodies())
      row.set_body(config.SerializeAsString());
    row.set_digest(digest_of(std::move(config)));
    if (auto received = received_table::get(state, key))
      *row.mutable_received() = std::move(*received);
    bytes += row.body().size();
    if (!query.keys().empty() && bytes > page_bytes_max)
      break;
  }
}

void read_conflicts(const state_reader& state, const wire::Read::Rows& query,
                    wire::Found& output) {
  std::size_t bytes = 0;
  state.scan(conflict_table_id, std::max(query.from(), query.prefix()),
             [&](std::string_view key, std::string_view value) {
               if (!key.starts_with(query.prefix()))
                 return false;
               if (std::cmp_equal(output.conflicts_size(), page_rows_max)
                   || bytes > page_bytes_max) {
                 output.set_next(std::string(key));
                 return false;
               }
               bytes += value.size();
               auto& one = *output.add_conflicts() =
                   config_copies::conflict_table::parse(value);
               if (!query.with_bodies() && one.has_config())
                 one.mutable_config()->Clear();
               return true;
             });
}

} // namespace muster::model::federated
