#pragma once

#include <string>

#include "actors/core/base/result.hpp"

/// Passwords are read from a terminal or a pipe, never from the command line,
/// which every user of the machine can see.
namespace muster::ctl {

/// If `input` is a terminal, prompts without echo. Otherwise reads exactly one
/// line and strips its LF or CR LF. Call it before the program starts other
/// threads, because it blocks signals while it waits.
result<std::string> read_password(const std::string& question, int input = 0);

/// Reads a new password for `user`. On a terminal it must be typed twice.
result<std::string> read_new_password(const std::string& user, int input = 0);

} // namespace muster::ctl
