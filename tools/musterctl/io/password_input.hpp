#pragma once

#include <string>

#include "actors/core/base/result.hpp"

/// Passwords come from a terminal or through a pipe, never from a command line,
/// which everybody on the machine can read.
namespace muster::ctl {

/// If `input` is a terminal, asks there and does not show what is typed; else
/// takes the first line, without its end (also CR LF), and reads no further.
/// Call it before the program has other threads: signals are held back
/// meanwhile.
result<std::string> read_password(const std::string& question, int input = 0);

/// A new one for `user`: at a terminal it has to be typed twice.
result<std::string> read_new_password(const std::string& user, int input = 0);

} // namespace muster::ctl
