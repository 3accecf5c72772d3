#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"

/// Saved logins, stored in one file per node.
namespace muster::ctl {

struct saved_login {
  std::string user;
  std::string token;
  /// The CA file used for the login, or empty for the system's CAs. Not set if
  /// the login did not use TLS.
  std::optional<std::string> ca = std::nullopt;
  std::string refresh_token = {}; ///< only the Conflux API issues one
  /// HOST:PORT of the other members that the token may be sent to.
  std::vector<std::string> members = {};
  bool operator==(const saved_login&) const = default;
};

/// `$XDG_CONFIG_HOME/muster`, or else `~/.config/muster`.
std::optional<std::filesystem::path> user_settings_folder();

/// Replaces a file atomically. Only their owner can access it and its folder.
result<void> replace_private_file(const std::filesystem::path& path,
                                  const std::string& text);

/// Stores logins as `login-HOST:PORT.json` in a folder. Only their owner can
/// access the folder and the files.
class login_files {
public:
  explicit login_files(std::filesystem::path folder)
      : folder_(std::move(folder)) {}

  /// Uses the folder of the active context, or else `user_settings_folder`.
  /// Fails with `failed_precondition` if the environment provides none.
  static result<login_files> of_user();

  /// Returns nullopt if no login is saved for this node.
  result<std::optional<saved_login>> find(const host_port& node) const;
  /// Also considers logins at other members that list this node. The node's own
  /// one wins, unless the same user has logged in at another member since.
  result<std::optional<saved_login>>
  find_for_cluster(const host_port& node) const;
  /// Creates the folder if needed. An earlier login for the node is replaced
  /// atomically, or kept if saving fails.
  result<void> save(const host_port& node, const saved_login& login) const;
  /// Returns whether a login existed. Also removes logins that list this node.
  result<bool> remove(const host_port& node) const;
  result<void> remove_all() const;
  /// Stops the logins at other members from applying to this address.
  result<void> forget_member(const host_port& node) const;

private:
  std::filesystem::path file_of(const host_port& node) const;
  /// The logins that list this member, newest first.
  std::vector<std::pair<host_port, saved_login>>
  logins_listing(const host_port& member) const;

  std::filesystem::path folder_;
};

} // namespace muster::ctl
