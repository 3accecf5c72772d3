#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/pattern.hpp"
#include "actors/core/base/shared_list.hpp"

/// Access control roles and their policies.
namespace muster::access {

/// An action on a resource. Products map their own terms to these. New actions
/// are appended here, up to 31.
enum class action : std::uint8_t {
  none, ///< needs no permission
  read,
  list, ///< list the names that exist
  write,
};

class action_set {
public:
  constexpr action_set(std::initializer_list<action> some) noexcept {
    for (const auto one : some)
      add(one);
  }
  /// Includes actions that are added later.
  static constexpr action_set all() noexcept {
    action_set out{};
    out.bits_ = ~std::uint32_t{0};
    return out;
  }
  constexpr void add(action action) noexcept { bits_ |= bit(action); }
  constexpr bool contains(action action) const noexcept {
    return (bits_ & bit(action)) != 0;
  }
  bool operator==(const action_set&) const = default;

private:
  static constexpr std::uint32_t bit(action action) noexcept {
    return std::uint32_t{1} << static_cast<unsigned>(action);
  }
  std::uint32_t bits_ = 0;
};

/// How a policy treats the actions that it lists, and the other actions.
enum class effect : std::uint8_t {
  allow, ///< allows these; has no effect on others
  /// Allows these and denies others, unless an equally exact policy allows
  /// them.
  only,
  deny, ///< denies these, even if an equally exact policy allows them
};

/// One rule of a role.
struct policy {
  pattern on;
  action_set actions;
  effect how = effect::allow;
  bool operator==(const policy&) const = default;
};

/// A policy's result, weakest first. At equal exactness, the greater one wins.
enum class verdict : std::uint8_t { silent, left_out, allowed, denied };

/// The winning verdict and the exactness of its policy. The greater of two
/// findings wins, so `std::max` combines those of several roles.
struct finding {
  std::size_t exactness = 0;
  verdict says = verdict::silent;
  auto operator<=>(const finding&) const = default;
};

/// A named list of policies. All principals that have the role share it as a
/// constant, on any thread. To change it, change a copy, which shares the
/// unchanged policies.
///
/// Nacos' permissions map to `allow` with globs, so any one of them is enough.
/// Consul's rules map to `only` and `deny` with exact names and prefixes, so
/// the most exact one decides.
class role {
public:
  role(std::string name, std::vector<policy> policies);

  const std::string& name() const noexcept { return name_; }

  /// Costs one search per distinct prefix length among the policies.
  finding find(action action, std::string_view resource) const noexcept;

  void add(policy policy);
  /// Removes one equal policy, if there is any.
  void remove(const policy& policy);

private:
  shared_list<policy>::iterator
  first_of(std::size_t exactness, std::string_view prefix) const noexcept;

  std::string name_;
  /// Sorted with the most exact first, then by prefix.
  shared_list<policy> policies_;
  /// The distinct values of their exactness, in the same order.
  std::vector<std::size_t> levels_;
};

} // namespace muster::access
