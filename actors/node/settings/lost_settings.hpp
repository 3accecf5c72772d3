#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/node/settings/nearest_key.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/node/settings/source.hpp"

namespace muster {

/// Finds settings that were written but do not take effect, because the key is
/// unknown or is given again. Entries are passed weakest first and must outlive
/// this object.
class lost_settings {
public:
  struct finding {
    source::entry about;
    std::string text;
    /// The node could be more open than intended, and must not start.
    bool is_error = false;
  };

  /// Call for every entry, with its declaration or null. Returns true if the
  /// key is unknown or a mistake for another one; `findings` reports it.
  bool take_unknown(const source::entry& each, const keys::row* key,
                    bool is_in_file);

  /// Call for every entry whose value was assigned.
  void take_assigned(const source::entry& each, const keys::row& key,
                     bool is_in_file);

  /// `loaded` has all values assigned.
  std::vector<finding> findings(const loaded_settings& loaded) const;

private:
  struct unknown_key {
    source::entry written;
    std::optional<keys::near_match> meant;
  };
  struct assignment {
    const source::entry* written = nullptr;
    bool is_in_file = false;
  };

  unknown_key interpret(const source::entry& each) const;
  void add_unknown(const loaded_settings& loaded,
                   std::vector<finding>& out) const;
  void add_empty_switches(std::vector<finding>& out) const;
  void add_conflicts(std::vector<finding>& out) const;
  void add_tls_without_certificate(const settings& loaded,
                                   std::vector<finding>& out) const;

  std::vector<unknown_key> unknown_;
  std::map<const keys::row*, const source::entry*> empty_switches_;
  /// A row and its login provider, which is empty for most rows.
  using setting_id = std::pair<const keys::row*, std::string>;
  std::map<setting_id, std::vector<assignment>> assigned_;
  /// A section without content that no known key has followed yet. Keys that
  /// lack their indentation belong below it.
  std::string empty_section_;
};

} // namespace muster
