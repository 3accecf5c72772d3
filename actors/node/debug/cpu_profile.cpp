#include "actors/node/debug/cpu_profile.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace muster::debug {

void cpu_profile::add(stack_sample sample, const code_map& code) {
  constexpr std::size_t whole_stacks_max = 5'000;
  constexpr std::size_t stacks_max = 20'000;
  auto& frames = sample.frames;
  std::erase_if(frames,
                [&](auto frame) { return code.find(frame) == nullptr; });
  if (sample.periods == 0 || frames.empty())
    return;
  // The time is then still attributed to its function.
  if (periods_.size() >= whole_stacks_max && !periods_.contains(frames))
    frames = call_stack{frames.front()};
  if (periods_.size() < stacks_max || periods_.contains(frames))
    periods_[std::move(frames)] += sample.periods;
}

std::vector<const cpu_profile::entry*> cpu_profile::busiest_first() const {
  std::vector<const entry*> entries;
  entries.reserve(periods_.size());
  for (const auto& each : periods_)
    entries.push_back(&each);
  std::ranges::sort(entries, std::greater{}, &entry::second);
  return entries;
}

std::vector<std::uintptr_t> cpu_profile::addresses() const {
  std::vector<std::uintptr_t> all;
  for (const auto* each : busiest_first())
    all.insert(all.end(), each->first.begin(), each->first.end());
  return all;
}

std::string cpu_profile::as_pprof(const code_map& code) const {
  std::vector<std::uint64_t> words{0, 3, 0, sampling_period.count(), 0};
  for (const auto& [frames, periods] : periods_) {
    words.insert(words.end(), {periods, frames.size(), frames.front()});
    // The format has return addresses for the callers.
    for (std::size_t depth = 1; depth < frames.size(); ++depth)
      words.push_back(frames[depth] + 1);
  }
  words.insert(words.end(), {0, 1, 0});
  return std::string(reinterpret_cast<const char*>(words.data()),
                     words.size() * sizeof words[0])
      .append(code.text());
}

std::string cpu_profile::as_folded_stacks(const code_map& code,
                                          const function_names& names,
                                          std::size_t bytes_max) const {
  std::string text;
  for (const auto* each : busiest_first()) {
    if (text.size() > bytes_max)
      break;
    const auto& [frames, periods] = *each;
    for (auto frame = frames.rbegin(); frame != frames.rend(); ++frame) {
      const auto name = names.find(*frame);
      text += name != names.end() && !name->second.empty()
                  ? name->second
                  : code.location_of(*frame);
      text += ';';
    }
    text.back() = ' ';
    text.append(std::to_string(periods)).append("\n");
  }
  return text;
}

} // namespace muster::debug
