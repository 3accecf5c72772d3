#include "tools/musterctl/backup/backup_cut.hpp"

#include <algorithm>
#include <future>
#include <thread>

namespace muster::ctl {

namespace {

/// The longest hold that nodes grant.
constexpr milliseconds hold_max{2'000};
/// Pins expire after two minutes, even while other members are being read.
constexpr milliseconds renew_every{20'000};

steady_time now() {
  return system_clock().steady();
}

} // namespace

backup_cut::~backup_cut() {
  // Pins that cannot be released expire on their own.
  (void)with_each([](const member& each) {
    return each.pins.empty() ? result<void>{} : each.client.release_pins();
  });
}

result<void> backup_cut::with_each(
    const std::function<result<void>(const member&)>& ask) const {
  std::vector<std::future<result<void>>> answers;
  answers.reserve(members_.size());
  for (const auto& each : members_)
    answers.push_back(std::async(std::launch::async, ask, std::cref(each)));
  for (auto& each : answers)
    MUSTER_TRY(each.get());
  return {};
}

/// Runs before writes are held, so that a stalled member cannot delay them.
result<void> backup_cut::find_members() {
  const auto first = members_.front().client;
  const auto known = first.survey();
  MUSTER_TRY(known);
  members_.front().survey_result = *known;
  const auto meet = [&](const backup_survey::other& who) -> result<member> {
    const auto client = first.at(who.address);
    MUSTER_TRY(client);
    const auto survey_result = client->survey();
    MUSTER_TRY(survey_result);
    // From this host, the address may reach a node of another cluster.
    if (survey_result->process != who.process
        || survey_result->partitions.size() != known->partitions.size())
      return fail(errc::unavailable,
                  who.address
                      + " has restarted, or is not in the same cluster as "
                      + first.name());
    return member{*client, *survey_result};
  };
  std::vector<std::future<result<member>>> others;
  others.reserve(known->others.size());
  for (const auto& each : known->others)
    others.push_back(std::async(std::launch::async, meet, each));
  for (auto& each : others) {
    if (auto met = each.get())
      members_.push_back(std::move(*met));
    else
      on_notice_("continuing without a member: " + met.error().message);
  }
  return {};
}

/// No part may be readable, or need another key, because one member differs.
result<void> backup_cut::choose_public_key() {
  const auto describe = [](const member& each) {
    const auto& key = each.survey_result.public_key;
    return each.client.name() + " has " + (key ? key->text() : "none");
  };
  about_.encrypted_for = members_.front().survey_result.public_key;
  for (const auto& each : members_)
    if (each.survey_result.public_key != about_.encrypted_for)
      return fail(errc::failed_precondition,
                  "all members need the same backup.public-key, but "
                      + describe(members_.front()) + " and " + describe(each));
  return {};
}

std::vector<backup_client> backup_cut::recorders() const {
  std::vector<backup_client> out;
  for (const auto& each : members_)
    if (each.survey_result.records_backups)
      out.push_back(each.client);
  return out;
}

/// Prefers leaders: they never lag, and they are spread across the members.
result<void> backup_cut::choose_sources() {
  about_.positions.resize(members_.front().survey_result.partitions.size());
  for (std::size_t p = 0; p < about_.positions.size(); ++p) {
    auto& best =
        *std::ranges::max_element(members_, {}, [p](const member& each) {
          const auto& there = each.survey_result.partitions[p];
          return std::pair{there.held, there.leads};
        });
    if (!best.survey_result.partitions[p].held)
      return fail(errc::unavailable,
                  "no reachable member has partition " + std::to_string(p));
    best.pins.emplace_back(p);
    sources_.push_back(&best);
  }
  const auto newest =
      std::ranges::max_element(members_, {}, [](const member& each) {
        return std::pair{each.survey_result.runs.data_format,
                         each.survey_result.runs.command_set};
      });
  about_.made_by = newest->survey_result.runs;
  return {};
}

result<void> backup_cut::pin_all() {
  return with_each([this](const member& each) -> result<void> {
    if (each.pins.empty())
      return {};
    const auto positions = each.client.pin(each.pins);
    MUSTER_TRY(positions);
    // Each partition has one source, so the threads write different elements.
    for (std::size_t i = 0; i < each.pins.size(); ++i)
      about_.positions[each.pins[i].value] = (*positions)[i];
    return {};
  });
}

/// Retries, because writes logged before the hold can still commit during it.
result<void> backup_cut::pin_until_proven(steady_time latest) {
  for (milliseconds pause{2};; pause *= 2) {
    MUSTER_TRY(pin_all());
    about_.time_ms = to_unix_ms(system_clock().wall());
    const auto after = members_.front().client.survey();
    MUSTER_TRY(after);
    if (std::ranges::equal(about_.positions, after->partitions, {},
                           &raft::log_position::index,
                           &backup_survey::partition::committed))
      return {};
    if (now() + pause >= latest)
      return fail(errc::unavailable,
                  "cannot get a consistent snapshot: the partition leaders are "
                  "slow or unreachable from this host");
    std::this_thread::sleep_for(pause);
  }
}

result<archive::manifest> backup_cut::make() {
  MUSTER_TRY(find_members());
  MUSTER_TRY(choose_public_key());
  MUSTER_TRY(choose_sources());
  const auto hold = [this](milliseconds at_most) {
    return with_each([at_most](const member& each) {
      return each.client.hold_writes(at_most);
    });
  };
  const auto began = renewed_ = now();
  auto proven = hold(hold_max);
  if (proven)
    proven = pin_until_proven(began + hold_max);
  // If the hold cannot be ended, it times out.
  const bool has_ended = hold(milliseconds{0}).has_value();
  held_ = has_ended ? std::min(now() - began, hold_max) : hold_max;
  MUSTER_TRY(proven);
  return about_;
}

result<std::string> backup_cut::part(partition_id partition,
                                     std::uint64_t number) {
  if (now() - renewed_ >= renew_every) {
    renewed_ = now();
    // A lost pin is detected when it is read.
    (void)with_each([](const member& each) {
      return each.pins.empty() ? result<void>{} : each.client.renew_pins();
    });
  }
  return sources_.at(partition.value)->client.part(partition, number);
}

} // namespace muster::ctl
