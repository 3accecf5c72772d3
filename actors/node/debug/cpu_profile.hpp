#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/node/debug/code_map.hpp"
#include "actors/node/debug/sampler.hpp"

namespace muster::debug {

/// Counts CPU samples by call stack, in limited memory.
class cpu_profile {
public:
  /// Drops the frames that are not in `code`.
  void add(stack_sample sample, const code_map& code);

  /// The addresses of all frames, those of the busiest stacks first.
  std::vector<std::uintptr_t> addresses() const;
  /// The CPU profile format of gperftools, which pprof reads.
  std::string as_pprof(const code_map& code) const;
  /// Lines of `outer;inner COUNT` for flame graphs, the busiest first. Stops
  /// after it has exceeded `bytes_max`.
  std::string as_folded_stacks(const code_map& code,
                               const function_names& names,
                               std::size_t bytes_max) const;

private:
  using entry = std::map<call_stack, std::uint64_t>::value_type;
  std::vector<const entry*> busiest_first() const;

  std::map<call_stack, std::uint64_t> periods_;
};

} // namespace muster::debug
