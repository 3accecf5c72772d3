#include "actors/node/database/mirror_requests.hpp"

#include <algorithm>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster {

namespace {

constexpr std::size_t open_requests_max = 8;
constexpr milliseconds request_abandoned_after{30'000};

void write_differences(common::json_out& out,
                       const storage::sql::findings::list& all) {
  out.object().member("count", all.count).key("examples").array();
  for (const auto& each : all.examples)
    out.object()
        .member("kind", each.kind)
        .member("name", to_utf8(each.name))
        .member("problem", each.problem)
        .end();
  out.end().end();
}

} // namespace

mirror_requests::request* mirror_requests::find(std::string_view id) {
  const auto found = std::ranges::find_if(
      requests_, [id](const request& each) { return each.id == id; });
  return found == requests_.end() ? nullptr : &*found;
}

void mirror_requests::drop_abandoned() {
  std::erase_if(requests_, [now = time_.steady()](const request& each) {
    return now - each.polled_at > request_abandoned_after;
  });
}

void mirror_requests::add(std::string_view id,
                          std::optional<mirror::repair> allowed) {
  const std::scoped_lock lock(mutex_);
  if (find(id) != nullptr)
    return;
  if (requests_.size() >= open_requests_max)
    requests_.erase(
        std::ranges::min_element(requests_, {}, &request::polled_at));
  requests_.push_back({std::string(id), allowed, time_.steady()});
}

void mirror_requests::poll(std::string_view id, const partition_filter& leads,
                           common::json_out& out) {
  const std::scoped_lock lock(mutex_);
  auto* found = find(id);
  if (found == nullptr)
    return;
  found->polled_at = time_.steady();
  if (!found->allowed) {
    const auto& outcome = found->claimed;
    out.key("claim").object().member("done", outcome.has_value());
    if (outcome && !*outcome)
      out.member("error", outcome->error().message);
    out.end();
    return;
  }
  std::vector<bool> is_listed(partitions_);
  out.key("partitions").array();
  for (std::size_t p = 0; p < partitions_; ++p) {
    const auto& progress = found->partitions[p];
    is_listed[p] = progress.is_done || leads(p);
    if (!is_listed[p])
      continue;
    out.object()
        .member("partition", p)
        .member("done", progress.is_done)
        .member("compared", progress.compared);
    write_differences(out.key("differences"), progress.remaining);
    write_differences(out.key("repaired"), progress.repaired);
    out.end();
  }
  // The next leader starts again, and does not know of these repairs.
  out.end().key("interrupted").array();
  for (const auto& [partition, progress] : found->partitions) {
    if (progress.repaired.count == 0 || is_listed[partition])
      continue;
    out.object().member("partition", partition);
    write_differences(out.key("repaired"), progress.repaired);
    out.end();
  }
  out.end();
}

std::optional<std::string> mirror_requests::next_claim() {
  const std::scoped_lock lock(mutex_);
  drop_abandoned();
  for (const auto& each : requests_)
    if (!each.allowed && !each.claimed)
      return each.id;
  return std::nullopt;
}

void mirror_requests::finish_claim(std::string_view id,
                                   const result<void>& outcome) {
  const std::scoped_lock lock(mutex_);
  if (auto* found = find(id))
    found->claimed = outcome;
}

std::optional<mirror_requests::comparison_step>
mirror_requests::next_step(const partition_filter& leads) {
  const std::scoped_lock lock(mutex_);
  drop_abandoned();
  for (auto& each : requests_)
    for (std::size_t p = 0; each.allowed && p < partitions_; ++p)
      if (auto& progress = each.partitions[p]; !progress.is_done && leads(p)) {
        progress.allowed = *each.allowed;
        return comparison_step{each.id, p, progress};
      }
  return std::nullopt;
}

void mirror_requests::finish_step(comparison_step step) {
  const std::scoped_lock lock(mutex_);
  if (auto* found = find(step.id))
    found->partitions[step.partition] = std::move(step.progress);
}

} // namespace muster
