#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/model/apollo/clients.hpp"
#include "actors/core/model/apollo/clients/notification_ids.hpp"
#include "actors/core/model/apollo/clients/serving.hpp"
#include "actors/core/model/apollo/instances.hpp"
#include "actors/core/model/apollo/work.hpp"

namespace muster::model {

namespace apollo {

namespace {

namespace cl = pb::apollo::clients;
using clients_domain = apollo_clients_domain;

std::string client_key(const cl::Client& of) {
  return encode(lower(of.app()), lower(of.cluster()), lower(of.data_center()),
                of.ip());
}
std::string visit_key(const cl::Visit& row) {
  return encode(row.namespace_id()) + client_key(row.client());
}
/// A client holds one release per namespace name, from any cluster or branch.
std::string reader_key(const cl::Visit& row) {
  return encode("reader", lower(row.place().app()), row.place().env(),
                lower(row.place().name()))
         + client_key(row.client());
}
index_keys ways_to_visit(std::string_view key, const cl::Visit& row) {
  return {reader_key(row), encode("release", row.release()) + std::string(key),
          encode("seen", row.seen_ms()) + std::string(key)};
}
using visit_index = lookup_index<table_id{181}, ways_to_visit>;

constexpr table_id count_table{182};
std::string in_all(std::string_view /*key*/, const cl::Visit& /*row*/) {
  return encode("all");
}
std::string by_namespace(std::string_view /*key*/, const cl::Visit& row) {
  return encode("of", row.namespace_id());
}
std::string by_app(std::string_view /*key*/, const cl::Visit& row) {
  return encode("of", row.namespace_id(), lower(row.client().app()));
}
std::string by_release(std::string_view /*key*/, const cl::Visit& row) {
  return encode("release", row.release());
}
template <auto Group>
using counted = counting_index<count_table, Group>;

using visits =
    table<table_id{180}, cl::Visit, visit_index, counted<in_all>,
          counted<by_namespace>, counted<by_app>, counted<by_release>>;
using endpoint_rows = table<endpoint_table, cl::Door>;

std::uint64_t count_at(const state_reader& state, std::string_view group) {
  const auto stored = state.get(count_table, group);
  return stored ? parse_count(*stored) : 0;
}

void forget_old(const apply_step& step) {
  std::vector<std::string> old;
  const auto front = encode("seen");
  const auto young =
      front
      + encode(step.time_ms - std::min(step.time_ms, clients_domain::kept_ms));
  scan_prefix(step.state, visit_index::id, front,
              [&](std::string_view at, std::string_view key) {
                if (at < young)
                  old.emplace_back(key);
                return at < young
                       && std::cmp_less(old.size(), clients_domain::batch_max);
              });
  for (const auto& key : old)
    visits::erase(step.state, key);
}

/// Returns false if the table is full.
bool note(state_writer& state, cl::Visit row) {
  auto was = row_by<visits, visit_index>(state, reader_key(row));
  const bool is_same = was && was->release() == row.release();
  // Another node may have recorded a later read.
  if (was
      && row.seen_ms()
             < was->seen_ms() + (is_same ? clients_domain::quiet_ms : 0))
    return true;
  if (!was && count_at(state, encode("all")) >= clients_domain::visits_max)
    return false;
  row.set_created_ms(was ? was->created_ms() : row.seen_ms());
  row.set_delivered_ms(was && is_same ? was->delivered_ms() : row.seen_ms());
  if (was && was->namespace_id() != row.namespace_id()) {
    visits::erase(state, visit_key(*was), *was);
    was.reset();
  }
  visits::put(state, visit_key(row), row, was);
  return true;
}

/// Gives every namespace a new notification ID, which is at least `floor`.
void renew_ids(const apply_step& step, std::uint64_t floor) {
  const ap::Author nobody;
  work on{step.state, step.time_ms, nobody};
  cl::Renewal renewal;
  renewal.set_id(on.allocate_id("notice", floor));
  serving::renewals::put(step.state, serving::renewal_key, renewal);
}

void shorten_ids(const apply_step& step) {
  if (!is_short_id(serving::last_stored_notice(step.state)))
    renew_ids(step, first_short_id(step.time_ms));
}

std::uint64_t first_id_after_restore(const apply_step& step) {
  const auto last = serving::last_stored_notice(step.state);
  return is_short_id(last) ? std::max(last, first_short_id(step.time_ms))
                                 + ids_skipped_by_restore
                           : step.time_ms;
}

void open_endpoint(const apply_step& step, const cl::Change::Opening& what) {
  const auto known = rows_of<endpoint_rows>(step.state, {});
  if (!serving::renewals::get(step.state, serving::renewal_key)) {
    serving::renewals::put(step.state, serving::renewal_key, {});
  } else if (known.empty()) {
    // The data was restored from a backup. Clients hold IDs and values that
    // were lost, and would keep them until the next release.
    renew_ids(step, first_id_after_restore(step));
  }
  if (what.shortens_ids())
    shorten_ids(step);
  for (const auto& one : known)
    if (std::ranges::count(what.members(), one.member()) == 0)
      endpoint_rows::erase(step.state, one.member());
  endpoint_rows::put(step.state, what.door().member(), what.door());
}

/// Passes the values on the requested page to `take`.
template <class Take>
void scan_page(const state_reader& state, table_id in, std::string_view prefix,
               const cl::Read::Instances& what, Take take) {
  std::uint64_t at = 0;
  if (what.limit() > 0)
    scan_prefix(state, in, prefix,
                [&](std::string_view /*key*/, std::string_view value) {
                  if (at >= what.skip())
                    take(value);
                  return ++at < what.skip()
                                    + std::min(what.limit(),
                                               clients_domain::page_max);
                });
}

/// Returns false if the environment has no release with that ID.
bool add_release(const state_reader& state, const std::string& env,
                 std::uint64_t id, cl::Found& to) {
  auto row = release_with(state, id);
  if (!row || row->place().env() != env)
    return false;
  row->clear_values();
  *to.add_releases() = std::move(*row);
  return true;
}

void find_by_release(const state_reader& state, const cl::Read::Instances& what,
                     cl::Found& answer) {
  if (!add_release(state, what.place().env(), what.release(), answer))
    return answer.set_lacks_release(true);
  const auto group = encode("release", what.release());
  answer.set_total(count_at(state, group));
  scan_page(state, visit_index::id, group, what, [&](std::string_view key) {
    *answer.add_visits() = visits::get(state, key).value_or(cl::Visit{});
  });
}

void find_by_namespace(const state_reader& state,
                       const cl::Read::Instances& what, cl::Found& answer) {
  const auto row = namespaces::get(state, key_of(what.place()));
  if (!row)
    return;
  auto prefix = encode(row->id());
  if (!what.client_app().empty())
    prefix += app_key(what.client_app());
  answer.set_total(count_at(state, encode("of") + prefix));
  scan_page(state, visits::id, prefix, what, [&](std::string_view raw) {
    *answer.add_visits() = visits::parse(raw);
  });
}

/// Finds the visits to all namespaces of an application, or of all applications
/// if the place names none. `total` counts the records of all applications.
void find_by_app(const state_reader& state, const cl::Read::Instances& what,
                 cl::Found& answer) {
  auto prefix = encode("reader");
  if (!what.place().app().empty())
    prefix += app_key(what.place().app());
  answer.set_total(count_at(state, encode("all")));
  scan_page(state, visit_index::id, prefix, what, [&](std::string_view key) {
    *answer.add_visits() = visits::get(state, key).value_or(cl::Visit{});
  });
}

/// `total` counts the matches, up to one more than the largest page.
void find_behind(const state_reader& state, const cl::Read::Instances& what,
                 cl::Found& answer) {
  const auto& env = what.place().env();
  if (cl::Found named; std::ranges::none_of(what.not_releases(), [&](auto id) {
        return add_release(state, env, id, named);
      }))
    return answer.set_lacks_release(true);
  const auto row = namespaces::get(state, key_of(what.place()));
  if (!row)
    return;
  const std::set<std::uint64_t> left_out(what.not_releases().begin(),
                                         what.not_releases().end());
  std::set<std::uint64_t> held;
  scan_prefix(state, visits::id, encode(row->id()),
              [&](std::string_view /*key*/, std::string_view raw) {
                if (auto one = visits::parse(raw);
                    !left_out.contains(one.release())) {
                  held.insert(one.release());
                  *answer.add_visits() = std::move(one);
                  answer.set_total(answer.total() + 1);
                }
                return answer.total() <= clients_domain::page_max;
              });
  for (const auto id : held)
    add_release(state, env, id, answer);
}

void find_for_operators(const state_reader& state,
                        const cl::Read::Instances& what, cl::Found& answer) {
  if (what.release() != 0)
    find_by_release(state, what, answer);
  else if (what.place().name().empty())
    find_by_app(state, what, answer);
  else if (what.not_releases().empty())
    find_by_namespace(state, what, answer);
  else
    find_behind(state, what, answer);
}

} // namespace

std::uint64_t count_instances(const state_reader& state,
                              const ap::Place& place) {
  const auto row = namespaces::get(state, key_of(place));
  return row ? count_at(state, encode("of", row->id())) : 0;
}

} // namespace apollo

bool apollo_clients_domain::fits(const pb::apollo::clients::Visit& visit) {
  const auto& who = visit.client();
  const auto& where = visit.place();
  return std::max({who.app().size(), who.cluster().size(),
                   who.data_center().size(), who.ip().size(),
                   where.env().size(), where.app().size(),
                   where.cluster().size(), where.name().size()})
         <= word_bytes_max;
}

std::uint32_t apollo_clients_domain::command_set_of(const change& update) {
  return update.has_shorten_ids() || update.opening().shortens_ids()
             ? short_ids_command_set
             : command_set;
}

result<void> apollo_clients_domain::check(const change& update) {
  constexpr std::size_t opening_bytes_max = std::size_t{1} << 20U;
  if (update.shorten_ids())
    return {};
  if (update.has_visits() && update.visits().all_size() <= batch_max
      && std::ranges::all_of(update.visits().all(), &fits))
    return {};
  if (update.has_opening() && !update.opening().door().member().empty()
      && update.ByteSizeLong() <= opening_bytes_max)
    return {};
  return apollo::refuse("the update of client instances or server addresses is "
                        "empty or too large");
}

applied apollo_clients_domain::apply(const apply_step& step,
                                     const change& update) {
  changed out;
  if (update.has_opening()) {
    apollo::open_endpoint(step, update.opening());
  } else if (update.shorten_ids()) {
    apollo::shorten_ids(step);
  } else {
    apollo::forget_old(step);
    for (const auto& one : update.visits().all())
      if (!apollo::note(step.state, one))
        out.set_dropped(out.dropped() + 1);
  }
  auto outcome = step.done(0, false);
  outcome.result.data = to_bytes(out);
  return outcome;
}

void apollo_clients_domain::query(const state_reader& state,
                                  const read& request, found& output) {
  if (request.doors())
    apollo::serving::describe_ids(state, output);
  if (request.has_config())
    apollo::serving::find_config(state, request.config(), output);
  else if (request.has_news())
    apollo::serving::find_notifications(state, request.news(), output);
  else if (request.has_instances())
    apollo::find_for_operators(state, request.instances(), output);
  else if (request.doors())
    for (auto& one : apollo::rows_of<apollo::endpoint_rows>(state, {}))
      *output.add_doors() = std::move(one);
  else if (request.oldest_visit())
    for (auto& [key, one] : apollo::visits::read_by<apollo::visit_index>(
                                state, key_codec::encode("seen"), {}, 1)
                                .rows)
      *output.add_visits() = std::move(one);
}

} // namespace muster::model
