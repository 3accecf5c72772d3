#pragma once

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>
#include <vector>

#include <sys/types.h>

#include "actors/core/base/text.hpp"

/// The threads of this process, as `/proc` describes them.
namespace muster::common {

inline std::vector<pid_t> thread_ids() {
  std::vector<pid_t> ids;
  std::error_code failure;
  for (std::filesystem::directory_iterator task("/proc/self/task", failure);
       !failure && task != end(task); task.increment(failure))
    if (const auto id = parse_number<pid_t>(task->path().filename().native()))
      ids.push_back(*id);
  return ids;
}

/// Reads fail if the thread has ended, or if the kernel has no such file.
inline std::ifstream open_task_file(pid_t thread, const char* name) {
  return std::ifstream("/proc/self/task/" + std::to_string(thread) + '/'
                       + name);
}

} // namespace muster::common
