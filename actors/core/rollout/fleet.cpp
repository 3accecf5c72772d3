#include "actors/core/rollout/fleet.hpp"

#include <algorithm>
#include <memory_resource>
#include <ranges>
#include <string_view>
#include <unordered_set>

#include "actors/core/base/hash.hpp"
#include "actors/core/rollout/progress.hpp"
#include "actors/core/rollout/selection.hpp"

namespace muster::rollout {

namespace {
namespace sampling {

/// This bounds the work if thousands of processes share one address.
constexpr std::size_t services_per_reader_max = 256;

/// SDKs send `unknown` unless the application names itself.
std::string_view declared(std::string_view app) {
  return app == "unknown" ? std::string_view{} : app;
}

std::uint32_t cohort_index(fleet& known, const std::string& service,
                           std::uint64_t program) {
  const auto [entry, is_new] = known.cohort_indexes.try_emplace(
      {service, program}, static_cast<std::uint32_t>(known.cohorts.size()));
  if (is_new) {
    auto& record = known.cohorts.emplace_back().record;
    record.set_service(service);
    record.set_program(program);
  }
  return entry->second;
}

reader& reader_at(fleet& known, const std::string& key, std::uint64_t program) {
  const auto [entry, is_new] =
      known.readers.try_emplace(stable_hash(key, program));
  auto& client = entry->second;
  if (is_new) {
    client.key = key;
    client.program = cohort_index(known, {}, program);
  }
  return client;
}

membership* membership_in(reader& client, std::uint32_t service) {
  const auto found =
      std::ranges::find(client.services, service, &membership::cohort);
  return found == client.services.end() ? nullptr : &*found;
}

void add_report(const wire::Readers::Reader& report, bool is_upgraded,
                reader_counts& counts) {
  counts.listeners += is_upgraded ? report.listeners() : 0;
  counts.breaks += report.breaks();
  counts.reads += report.reads();
  counts.downloads += report.downloads();
  counts.all_downloads += report.all_downloads();
  counts.has_confirmed = counts.has_confirmed || report.has_confirmed();
  counts.is_reported = counts.is_reported || !report.is_only_listening();
  if (!report.has_missed_roll_call()) {
    counts.confirmations += report.confirmations();
    ++counts.answers;
  }
}

void take_readers(const selection& selected, const observation& seen,
                  fleet& known) {
  for (auto& [id, client] : known.readers)
    client.before = std::exchange(client.now, {});
  for (const auto& report : seen.readers.readers()) {
    const auto app = declared(report.app());
    const auto program_id = stable_hash(app, report.program());
    if (report.is_only_listening()
        && !known.readers.contains(stable_hash(report.key(), program_id)))
      continue;
    auto& client = reader_at(known, report.key(), program_id);
    if (!client.before.is_reported || client.zone < report.zone()) {
      client.zone = std::max(client.zone, report.zone());
      client.is_selected = selected.selects(client.key, client.zone);
    }
    client.agent = report.program();
    add_report(report, seen.is_upgraded, client.now);
    client.is_polling = client.is_polling && client.now.listeners == 0;
    auto& program = known.cohorts[client.program];
    if (program.record.app().empty())
      program.record.set_app(std::string(app));
    program.has_listeners = program.has_listeners || client.now.listeners != 0;
    program.has_confirmations =
        program.has_confirmations || report.confirmations() != 0;
  }
}

/// Spring names both the service and its config after the application.
bool is_named_after(std::string_view service, std::string_view text) {
  const auto name = service.substr(service.rfind('/') + 1);
  return text.starts_with(name)
         && (text.size() == name.size() || text[name.size()] == '.');
}

/// Gives each instance to the readers whose program can have registered it.
class instance_matcher {
public:
  instance_matcher(const rollout_state& state, const observation& seen,
                   fleet& known)
      : state_(state), seen_(seen), known_(known),
        cohorts_(seen.services.size()) {
    by_key_.reserve(known.readers.size());
    for (const auto& stream : seen.readers.connections())
      streams_.emplace(stream.id(), &stream);
    for (auto& [id, client] : known.readers)
      by_key_.emplace(client.key, &client);
  }

  void add(const observed_instance& instance) {
    const auto found = streams_.find(instance.connection);
    const auto* stream = found == streams_.end() ? nullptr : found->second;
    auto readers = by_key_.equal_range(instance.address);
    if (stream != nullptr && by_key_.contains(stream->key()))
      readers = by_key_.equal_range(stream->key());
    const auto candidates = std::ranges::subrange(readers.first, readers.second)
                            | std::views::values;
    const auto is_namesake = [&](const reader* client) {
      return is_named_after(seen_.services[instance.service], app_of(*client));
    };
    // Only a stream says which program has registered an instance.
    const bool has_namesake =
        stream == nullptr && std::ranges::any_of(candidates, is_namesake);
    for (auto* client : candidates)
      if (!has_namesake || is_namesake(client) || app_of(*client).empty())
        add_to(*client, instance, stream);
  }

private:
  std::string_view app_of(const reader& client) const {
    return known_.cohorts[client.program].record.app();
  }

  void add_to(reader& client, const observed_instance& instance,
              const wire::Readers::Connection* stream) {
    const auto& name = seen_.services[instance.service];
    auto& service = cohorts_[instance.service];
    if (!service)
      service = sampling::cohort_index(known_, name, 0);
    const auto app = app_of(client);
    const auto registrant = stream == nullptr ? "" : declared(stream->app());
    if (!app.empty() && !registrant.empty() && app != registrant)
      return;
    auto* member = membership_in(client, *service);
    if (member == nullptr) {
      if (!instance.is_healthy
          || client.services.size() == services_per_reader_max)
        return;
      member = &join(client, *service);
    }
    member->is_own = !state_.plan.services().empty()
                     || (!app.empty() && app == registrant)
                     || is_named_after(name, app)
                     || is_named_after(name, state_.config_name);
    member->healthy += instance.is_healthy ? 1 : 0;
    if (member->listed++ == 0 || instance.id < member->instance) {
      member->instance = instance.id;
      member->connection = instance.connection;
      member->stream = stream == nullptr ? 0 : instance.connection;
    }
  }

  membership& join(reader& client, std::uint32_t service) {
    // It had only not registered yet, so its program does not lose it.
    if (auto& program = known_.cohorts[client.program].record;
        client.services.empty() && client.is_in_roster && program.app().empty()
        && program.readers() != 0)
      program.set_readers(program.readers() - 1);
    return client.services.emplace_back(membership{.cohort = service});
  }

  const rollout_state& state_;
  const observation& seen_;
  fleet& known_;
  std::vector<std::optional<std::uint32_t>> cohorts_;
  /// Small blocks would stay in the cache of each thread that takes a sample.
  std::pmr::monotonic_buffer_resource memory_;
  std::pmr::unordered_map<std::uint64_t, const wire::Readers::Connection*>
      streams_{&memory_};
  std::pmr::unordered_multimap<std::string_view, reader*> by_key_{&memory_};
};

void take_instances(const rollout_state& state, const observation& seen,
                    fleet& known) {
  const std::unordered_set<std::uint64_t> farewells(
      seen.readers.farewells().begin(), seen.readers.farewells().end());
  for (auto& [id, client] : known.readers)
    for (auto& member : client.services) {
      const bool is_running = !client.away && !member.is_failing();
      member.has_deregistered = (member.has_deregistered && !is_running)
                                || farewells.contains(member.stream);
      member.earlier_connection = member.connection;
      member.listed = member.healthy = 0;
    }
  instance_matcher matcher(state, seen, known);
  for (const auto& instance : seen.instances)
    matcher.add(instance);
  // An instance without a stream outlasts a process that is killed.
  for (auto& [id, client] : known.readers)
    for (auto& member : client.services)
      member.has_deregistered =
          member.has_deregistered
          || (member.stream == 0 && member.listed < member.expected);
}

/// A leader that has seen the roll call already knows all of this.
void restore_reader(const wire::Roster& roster, const wire::Roster::Client& row,
                    fleet& known) {
  if (known.readers.contains(stable_hash(row.key(), row.program())))
    return;
  auto& client = reader_at(known, row.key(), row.program());
  client.expected = std::max(row.processes(), 1U);
  client.now.confirmations = row.listeners();
  if (row.processes() != 0)
    known.cohorts[client.program].has_listeners = true;
  if (row.had_change())
    client.changed_at = never;
  for (const auto index : row.cohorts()) {
    if (std::cmp_greater_equal(index, roster.cohorts_size()))
      continue;
    const auto& service = roster.cohorts(static_cast<int>(index)).service();
    client.services.push_back(
        {.cohort = cohort_index(known, service, 0), .expected = 1});
  }
}

void begin_for(reader& client, fleet& known) {
  client.crashed = crash::none;
  client.has_started_with_change = false;
  client.confirmations_at_start = client.now.confirmations;
  client.is_veteran = client.is_present();
  if (!client.is_veteran)
    return;
  known.for_cohorts(client, [&](std::uint32_t index) {
    ++known.cohorts[index].veterans[client.is_selected ? 1 : 0];
    if (index != client.program)
      known.cohorts[index].selected_at_start += client.is_selected ? 1 : 0;
  });
  known.cohorts[client.program].selected_at_start += client.is_selected ? 1 : 0;
}

} // namespace sampling
} // namespace

std::string cohort_noun(const cohort& group) {
  return group.is_service() ? "a service" : "a program";
}

wire::Evidence::Service& add_service(const cohort& group,
                                     wire::Evidence& evidence) {
  auto& row = *evidence.add_services();
  row.set_name(group.is_service() ? group.record.service()
                                  : group.record.app());
  row.set_is_program(!group.is_service());
  row.set_left(group.left);
  row.set_is_tested(group.record.is_tested());
  row.mutable_history()->Add(group.history.begin(), group.history.end());
  return row;
}

void begin_stage(const rollout_state& state, fleet& known) {
  using namespace sampling;
  known.stage_began_at = known.sample;
  known.has_proof = false;
  if (const auto& stored = state.progress.evidence().departed_clients();
      known.departed.empty())
    known.departed.assign(stored.begin(), stored.end());
  for (const auto& record : state.roster.cohorts())
    known.cohorts[cohort_index(known, record.service(), record.program())]
        .record = record;
  for (auto& group : known.cohorts) {
    group.veterans = {};
    group.selected_at_start = 0;
    group.lost_after.reset();
    group.before_resume.reset();
    group.successive_losses = 0;
  }
  std::erase_if(known.readers, [](const auto& entry) {
    return entry.second.expected == 0 && !entry.second.now.is_reported;
  });
  const auto& progress = state.progress;
  const auto text =
      selection_text(state.plan, progress.stage(), state.seed, progress);
  const auto selected = selection::parse(text);
  for (auto& [id, client] : known.readers) {
    client.is_in_roster = false;
    client.is_selected = selected.selects(client.key, client.zone);
  }
  for (const auto* group : {&state.roster.selected(), &state.roster.control()})
    for (const auto& row : *group) {
      restore_reader(state.roster, row, known);
      auto& client = reader_at(known, row.key(), row.program());
      client.expected = std::max({client.expected, row.processes(), 1U});
      client.is_in_roster = true;
      client.is_polling = row.processes() == 0;
      client.is_excused = false;
      client.starting.reset();
      client.is_selected = group == &state.roster.selected();
    }
  for (const auto& row : state.roster.excused())
    reader_at(known, row.key(), row.program()).is_excused = true;
  for (auto& [id, client] : known.readers)
    begin_for(client, known);
}

fleet accept_losses(const wire::Roster& last_roster, const fleet& known) {
  fleet out;
  out.departed = known.departed;
  const auto keep_aside = [&out](const wire::Roster::Cohort& record) -> auto& {
    const auto index =
        sampling::cohort_index(out, record.service(), record.program());
    return out.cohorts[index].before_resume.emplace(record);
  };
  for (const auto& record : last_roster.cohorts())
    keep_aside(record);
  for (const auto& group : known.cohorts)
    if (auto& kept = keep_aside(group.record); group.lost_after)
      kept.set_lost_after(static_cast<std::uint32_t>(*group.lost_after) + 1);
  return out;
}

void take_sample(const rollout_state& state, const observation& seen,
                 fleet& known) {
  ++known.sample;
  const auto& progress = state.progress;
  const auto text =
      selection_text(state.plan, progress.stage(), state.seed, progress);
  sampling::take_readers(selection::parse(text), seen, known);
  sampling::take_instances(state, seen, known);
}

} // namespace muster::rollout
