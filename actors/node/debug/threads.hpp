#pragma once

#include <string>
#include <vector>

#include "actors/node/debug/code_map.hpp"
#include "actors/node/debug/sampler.hpp"

/// What the threads of this process are doing. It reads only `/proc`.
namespace muster::debug {

struct thread_state {
  pid_t id = 0;
  std::string name;
  std::string state; ///< such as `D (disk sleep)`
  bool blocks_sampling = false;
};

/// The first 1,000 threads, without the caller's.
std::vector<thread_state> list_threads();

struct thread_stack {
  thread_state thread;
  std::string kernel_function; ///< where it waits, if that is known
  /// The thread could not be interrupted. `frames` are then all code addresses
  /// on its stack, including those that finished calls have left there.
  bool is_scanned = false;
  call_stack frames;
};

/// Takes at most about a second. No `cpu_timer` may exist meanwhile.
std::vector<thread_stack> collect_stacks(const code_map& code);

std::string stacks_text(const std::vector<thread_stack>& stacks,
                        const code_map& code, const function_names& names);

} // namespace muster::debug
