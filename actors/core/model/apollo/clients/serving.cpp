#include "actors/core/model/apollo/clients/serving.hpp"

#include <algorithm>
#include <span>
#include <unordered_map>
#include <utility>

#include "actors/core/model/apollo/adapter.hpp"
#include "actors/core/model/apollo/clients/notification_ids.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "actors/core/rollout/selection.hpp"

namespace muster::model::apollo::serving {

namespace {

/// The placeholder that a client without an application ID sends, in lowercase.
constexpr std::string_view no_app = "apollonoappidplaceholder";

using value_list = google::protobuf::RepeatedPtrField<ap::Value>;
using value_places = std::unordered_map<std::string_view, int>;

void add_guard(const state_reader& state, const std::string& env,
               const cl::Client& client, const ap::Settings& settings,
               cl::Found& answer) {
  auto keys = rows_of<access_keys>(state, key_of(place_of(env, client.app())));
  std::erase_if(keys, [](const auto& key) { return !key.is_enabled(); });
  if (keys.empty())
    return;
  auto& guard = *answer.mutable_guard();
  guard.set_only_observes(
      std::ranges::all_of(keys, &ap::AccessKey::only_observes));
  for (const auto& key : keys)
    if (key.only_observes() == guard.only_observes())
      guard.add_secrets(key.secret());
  const auto seconds =
      number_in(settings, "apollo.access-key.auth-time-diff-tolerance", 60);
  const bool is_sound = seconds >= 1 && seconds <= INT32_MAX;
  guard.set_tolerance_ms(static_cast<std::uint64_t>(is_sound ? seconds : 60)
                         * 1'000);
}

/// Returns the clusters in lookup order.
std::vector<std::string> clusters_of(const cl::Client& client) {
  std::vector<std::string> out;
  for (const auto* said : {&client.cluster(), &client.data_center()})
    if (auto name = lower(*said); !name.empty() && name != default_cluster
                                  && std::ranges::count(out, name) == 0)
      out.push_back(std::move(name));
  out.emplace_back(default_cluster);
  return out;
}

/// The applications from which a client reads a namespace. Each may be empty.
struct owners {
  std::string own, of_public;
};

owners owners_of(const state_reader& state, const std::string& app,
                 std::string_view name) {
  owners out{lower(app) == no_app ? "" : app, {}};
  if (lower(name) != default_namespace
      && !state.get(definitions::id, definition_key(app, name)))
    if (const auto kind = public_definition(state, name))
      out.of_public = kind->app();
  return out;
}

bool matches(const ap::GrayRule& rule, const cl::Read::Config& what) {
  const auto has = [](const auto& list, const std::string& said) {
    return std::ranges::any_of(list, [&](const std::string& one) {
      return one == "*" || (!said.empty() && one == said);
    });
  };
  return lower(rule.client_app()) == lower(what.client().app())
         && (has(rule.ips(), what.client().ip())
             || has(rule.labels(), what.label()));
}

/// Calls `take` with each namespace of `app` that the client might read, and
/// with whether it applies to the client. Goes in order of preference and stops
/// when `take` returns true.
template <class Take>
void search(const state_reader& state, const cl::Read::Config& what,
            const std::string& app, Take take) {
  if (app.empty())
    return;
  const auto in = [&](const std::string& cluster) {
    return namespaces::get(
        state, key_of(place_of(what.env(), app, cluster, what.name())));
  };
  for (const auto& cluster : clusters_of(what.client())) {
    const auto row = in(cluster);
    if (!row)
      continue;
    if (const auto branch =
            row->branch().empty() ? std::nullopt : in(row->branch())) {
      const bool is_meant = std::ranges::any_of(
          branch->rules(), [&](const auto& one) { return matches(one, what); });
      if (take(*branch, is_meant))
        return;
    }
    if (take(*row, true))
      return;
  }
}

/// Replaces the release with the candidate of a rollout that selects the
/// client.
void apply_overlay(const state_reader& state, const ap::Namespace& main,
                   const cl::Client& client, ap::Release& release,
                   cl::Served& out) {
  const auto overlay = overlay_of(state, main);
  if (!overlay)
    return;
  out.add_selections(overlay->selection());
  if (rollout::selection::parse(overlay->selection())
          .selects(client.ip(), client.data_center()))
    release = releases::parse(overlay->candidate());
}

void add_selection(const state_reader& state, const cl::Read::Config& watched,
                   const std::string& app, cl::Found& output) {
  search(state, watched, app, [&](const ap::Namespace& row, bool is_meant) {
    if (!is_meant || row.release() == 0)
      return false;
    if (const auto overlay = overlay_of(state, row))
      output.add_selections(overlay->selection());
    return true;
  });
}

/// The first release's values override those of the second.
value_list merged(std::span<ap::Release> from) {
  value_list out = std::move(*from.back().mutable_values());
  if (from.size() == 1)
    return out;
  value_places places;
  for (int at = 0; at < out.size(); ++at)
    places.emplace(out[at].key(), at);
  for (const auto& one : from.front().values()) {
    if (const auto known = places.find(one.key()); known != places.end())
      out[known->second].set_value(one.value());
    else
      *out.Add() = one;
  }
  return out;
}

/// Returns the values that the client holds, according to its release key.
/// Returns nothing unless all of its releases are still stored, because a
/// partial set would not show every key that the client must delete.
value_list held_values(const state_reader& state, const cl::Read::Config& what,
                       const owners& from) {
  const std::string_view both = what.release_key();
  const auto plus = both.find('+');
  std::vector<std::string_view> keys{both.substr(0, plus)};
  if (plus != std::string_view::npos)
    keys.push_back(both.substr(plus + 1));
  std::vector<ap::Release> held;
  for (const auto* app : {&from.own, &from.of_public})
    search(state, what, *app, [&](const ap::Namespace& row, bool /*is_meant*/) {
      auto known = held.size() < keys.size() ? row_by<releases, release_index>(
                       state, encode("key", row.id(), keys[held.size()]))
                                             : std::nullopt;
      if (known)
        held.push_back(std::move(*known));
      return known.has_value();
    });
  return held.size() == keys.size() ? merged(held) : value_list{};
}

void turn_into_differences(const value_list& held, cl::Served& out) {
  using difference = cl::Served::Difference;
  const auto add = [&out](difference::Kind kind, const ap::Value& of) {
    auto& one = *out.add_differences();
    one.set_kind(kind);
    one.set_key(of.key());
    if (kind != difference::DELETED)
      one.set_value(of.value());
  };
  value_places left;
  for (int at = 0; at < held.size(); ++at)
    left.emplace(held[at].key(), at);
  for (const auto& one : out.values()) {
    const auto was = left.extract(one.key());
    if (was.empty())
      add(difference::ADDED, one);
    else if (held[was.mapped()].value() != one.value())
      add(difference::MODIFIED, one);
  }
  for (const auto& one : held)
    if (left.contains(one.key()))
      add(difference::DELETED, one);
  out.clear_values();
  out.set_is_incremental(true);
}

} // namespace

std::uint64_t last_stored_notice(const state_reader& state) {
  std::uint64_t id = 0;
  if (const auto stored = state.get(sequence_table, "notice"))
    key_codec::decode(*stored, id);
  return id;
}

void describe_ids(const state_reader& state, cl::Found& output) {
  output.set_is_unused(!state.get(renewal_table, renewal_key));
  output.set_has_short_ids(is_short_id(last_stored_notice(state)));
}

void find_config(const state_reader& state, const cl::Read::Config& query,
                 cl::Found& output) {
  const auto settings = settings_of(state, query.env());
  add_guard(state, query.env(), query.client(), settings, output);
  output.set_last_notice(id_for_clients(last_stored_notice(state)));
  auto& out = *output.mutable_served();
  out.set_cluster(query.client().cluster());
  const auto from = owners_of(state, query.client().app(), query.name());
  std::vector<ap::Release> found;
  for (const auto* app : {&from.own, &from.of_public})
    search(state, query, *app, [&](const ap::Namespace& row, bool is_meant) {
      auto release = is_meant ? current_release(state, row) : std::nullopt;
      if (!release)
        return false;
      auto& source = *out.add_sources();
      *source.mutable_place() = row.place();
      source.set_namespace_id(row.id());
      source.set_release(release->id());
      if (row.parent_cluster().empty())
        apply_overlay(state, row, query.client(), *release, out);
      if (app == &from.own)
        out.set_cluster(row.place().cluster());
      *out.mutable_release_key() += (found.empty() ? "" : "+") + release->key();
      found.push_back(std::move(*release));
      return true;
    });
  if (found.empty() || out.release_key() == query.release_key())
    return;
  *out.mutable_values() = merged(found);
  if (flag_in(settings, "config-service.incremental.change.enabled"))
    if (const auto held = held_values(state, query, from); !held.empty())
      turn_into_differences(held, out);
}

void find_notifications(const state_reader& state, const cl::Read::News& query,
                        cl::Found& output) {
  const auto settings = settings_of(state, query.env());
  add_guard(state, query.env(), query.client(), settings, output);
  output.set_last_notice(id_for_clients(last_stored_notice(state)));
  describe_ids(state, output);
  const auto hold = number_in(settings, "long.polling.timeout", 60);
  output.set_hold_s(
      static_cast<std::uint32_t>(hold >= 1 && hold <= 90 ? hold : 60));
  const auto least =
      renewals::get(state, renewal_key).value_or(cl::Renewal{}).id();
  const auto tried = clusters_of(query.client());
  cl::Read::Config watched;
  watched.set_env(query.env());
  *watched.mutable_client() = query.client();
  for (const auto& name : query.names()) {
    auto& out = *output.add_watched();
    const auto from = owners_of(state, query.client().app(), name);
    out.set_public_owner(from.of_public);
    watched.set_name(name);
    add_selection(state, watched, from.own, output);
    add_selection(state, watched, from.of_public, output);
    for (const auto* app : {&from.own, &from.of_public})
      for (const auto& cluster : tried)
        if (auto row =
                app->empty()
                    ? std::nullopt
                    : notices::get(state, key_of(place_of(query.env(), *app,
                                                          cluster, name)))) {
          row->set_id(id_for_clients(std::max(row->id(), least)));
          *out.add_notices() = std::move(*row);
        }
  }
}

} // namespace muster::model::apollo::serving
