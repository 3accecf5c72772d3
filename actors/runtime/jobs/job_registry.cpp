#include "actors/runtime/jobs/job_registry.hpp"

#include <utility>

#include <caf/atom.hpp>
#include <caf/send.hpp>

#include "actors/api/fenced_proposal.hpp"

namespace muster::runtime {

job_registry::job_registry(const node_handles& handles, const clock& time)
    : handles_(handles), time_(time), terms_(handles.partitions() + 1) {}

std::shared_ptr<api::job_control> job_registry::add(api::job_spec spec) {
  auto slot = std::make_shared<job_slot>(std::move(spec), time_);
  {
    const std::lock_guard lock(mutex_);
    slot->set_term(terms_.at(slot->spec().partition.value));
    if (is_closed_)
      slot->stop();
    std::erase_if(slots_, [](const auto& each) { return each->is_stopped(); });
    slots_.push_back(slot);
  }
  if (const auto to = supervisor.load())
    caf::anon_send(to, caf::update_atom::value);
  return slot;
}

std::vector<std::shared_ptr<job_slot>> job_registry::slots() const {
  const std::lock_guard lock(mutex_);
  auto out = slots_;
  std::erase_if(out, [](const auto& each) { return each->is_stopped(); });
  return out;
}

std::vector<api::job_status> job_registry::status() const {
  const auto all = slots();
  std::vector<api::job_status> out;
  out.reserve(all.size());
  for (const auto& each : all)
    out.push_back(each->status());
  return out;
}

api::fenced_replica job_registry::replica(partition_id partition) const {
  return {handles_.replicas.at(partition.value).load()};
}

bool job_registry::is_suspended(jobs::integration feature) const {
  return suspended_.load().test(jobs::bit_of(feature));
}

void job_registry::set_suspended(jobs::integration_set features) {
  const auto resumed = suspended_.exchange(features) & ~features;
  for (const auto& each : slots())
    if (const auto feature = each->spec().integration;
        feature && resumed.test(jobs::bit_of(*feature)))
      each->wake();
}

void job_registry::set_leadership(partition_id partition, std::uint64_t term) {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(terms_.at(partition.value), term) == term)
      return;
  }
  for (const auto& each : slots()) {
    if (each->spec().partition == partition)
      each->set_term(term);
    else if (each->spec().wakes_on_any_leadership)
      each->wake();
  }
}

void job_registry::close() {
  {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
  }
  for (const auto& each : slots())
    each->stop();
}

} // namespace muster::runtime
