#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"

/// Named contexts. Each has a cluster's addresses, its TLS files and one login.
namespace muster::ctl {

struct saved_context {
  std::string name;
  std::string nodes; ///< as `--node` takes them
  /// Absolute paths, or empty.
  std::string ca, client_certificate, client_key;
};

/// Stores each context in `contexts/NAME`, where `login_files` keeps its login.
class context_files {
public:
  static result<context_files> of_user();

  std::vector<std::string> names() const;
  /// Fails with `not_found` or `invalid_argument` if there is no such context.
  result<void> check_exists(const std::string& name) const;
  result<saved_context> find(const std::string& name) const;
  result<void> save(const saved_context& context) const;
  /// Also deletes its login.
  result<void> remove(const std::string& name) const;

  /// An empty name means that no context is current.
  std::string current() const;
  result<void> set_current(const std::string& name) const;

  std::filesystem::path folder_of(const std::string& name) const;

private:
  explicit context_files(std::filesystem::path root) : root_(std::move(root)) {}

  std::filesystem::path root_;
};

/// What a command line says about its context.
struct context_choice {
  std::optional<std::string> name; ///< from `--context`
  std::string nodes;               ///< from `--node` or `--server`
  /// The command finds the local node itself, unless a context is named.
  bool prefers_local_node = false;
};

/// Chooses the context of this process. Call it before any thread starts.
result<void> activate_context(const context_choice& choice);

/// Null if the command runs without a context.
const saved_context* active_context();

/// Whether the active context lists this address.
bool is_node_of_context(const host_port& node);

/// The nodes for a command without `--node`: those of the context or of
/// MUSTER_ADDR, or "".
std::string default_nodes();

} // namespace muster::ctl
