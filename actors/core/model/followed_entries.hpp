#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/state_view.hpp"

/// The Consul keys and Apollo releases that a bridge copies into Muster. It
/// would revert any other write, so their domains refuse those. An entry that
/// only Muster has ever had is not followed. Pure; any thread.
namespace muster::model {

/// Maps (bridge ID, scope) and an entry's key to the digest with which both
/// sides last agreed.
inline constexpr table_id bridge_base_table{223};

enum class followed_kind : std::uint8_t { key, release };

/// Of the ranges that contain an entry, the longest prefix decides.
struct followed_range {
  followed_kind kind = followed_kind::key;
  /// Of the keys. For releases, it is the environment.
  std::string prefix;
  std::string bases;  ///< the prefix of its rows in `bridge_base_table`
  std::string bridge; ///< its name; empty if Muster is the writable side
};

bool has_followed_ranges(const state_reader& state);
void set_followed_ranges(state_writer& state,
                         const std::vector<followed_range>& ranges);

/// Reads the ranges once, for one command.
class followed_entries {
public:
  explicit followed_entries(const state_reader& state);

  bool empty() const { return ranges_.empty(); }
  /// These return why the entry is read-only, or nullopt.
  std::optional<std::string> refusal_of_key(std::string_view key) const;
  std::optional<std::string> refusal_of_release(std::string_view env,
                                                std::string_view key) const;

private:
  const state_reader& state_;
  std::vector<followed_range> ranges_;
};

} // namespace muster::model
