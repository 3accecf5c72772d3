#pragma once

#include <string>
#include <string_view>

/// The credential with which a node asks its own APIs what they serve. It may
/// read everything, is random for each process, and must never leave it. Any
/// thread.
namespace muster::accounts {

const std::string& own_token();
bool is_own_token(std::string_view shown);

} // namespace muster::accounts
