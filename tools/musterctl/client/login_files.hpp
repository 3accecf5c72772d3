#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"

/// Log-ins that last beyond one command: a file for each node.
namespace muster::ctl {

struct saved_login {
  std::string user;
  std::string token;
  /// None: it went without TLS. Else the file of the CAs that counted, empty
  /// for those of the system.
  std::optional<std::string> ca = std::nullopt;
  std::string refresh_token = {}; ///< only Conflux' door gives one
  /// HOST:PORT of the other members that the token may be sent to.
  std::vector<std::string> members = {};
  bool operator==(const saved_login&) const = default;
};

/// `login-HOST:PORT.json` in a folder, both only for their owner.
class login_files {
public:
  explicit login_files(std::filesystem::path folder)
      : folder_(std::move(folder)) {}

  /// `$XDG_CONFIG_HOME/muster`, else `~/.config/muster`. `failed_precondition`:
  /// the environment names neither.
  static result<login_files> of_user();

  /// None: nobody has logged in there.
  result<std::optional<saved_login>> find(const host_port& node) const;
  /// Also considers logins at other members that list this node. The node's own
  /// one wins, unless the same user has logged in at another member since.
  result<std::optional<saved_login>>
  find_for_cluster(const host_port& node) const;
  /// Makes the folder if need be. An earlier log-in there is replaced at once,
  /// or stays if that fails.
  result<void> save(const host_port& node, const saved_login& login) const;
  /// Whether there was one. Logins that list this node are removed too.
  result<bool> remove(const host_port& node) const;
  /// No other member's login applies to this address any more.
  result<void> forget_member(const host_port& node) const;

private:
  std::filesystem::path file_of(const host_port& node) const;
  /// The logins that list this member, newest first.
  std::vector<std::pair<host_port, saved_login>>
  logins_listing(const host_port& member) const;

  std::filesystem::path folder_;
};

} // namespace muster::ctl
