#pragma once

#include <any>
#include <concepts>
#include <cstdint>
#include <map>
#include <string_view>
#include <typeindex>

/// How a setting is declared, and where its value is stored.
namespace muster::keys {

/// The settings structs of all modules, by type. The node's `settings` derive
/// from this. Written while the settings are loaded, then read by any thread.
class setting_groups {
public:
  /// Has the defaults if none of its members was set.
  template <class Group>
  const Group& of() const {
    static const Group defaults{};
    const auto found = groups_.find(typeid(Group));
    return found == groups_.end() ? defaults
                                  : std::any_cast<const Group&>(found->second);
  }

  /// A `Group` that derives from this class must be the type of this object.
  template <class Group>
  Group& edit() {
    if constexpr (std::derived_from<Group, setting_groups>)
      return static_cast<Group&>(*this);
    else
      return std::any_cast<Group&>(
          groups_.try_emplace(typeid(Group), Group{}).first->second);
  }

private:
  std::map<std::type_index, std::any> groups_;
};

template <class Group, class Value>
Group owner_of(Value Group::*);

template <auto First, auto... Rest, class Owner>
auto& follow_path(Owner& from) {
  if constexpr (sizeof...(Rest) == 0)
    return from.*First;
  else
    return follow_path<Rest...>(from.*First);
}

/// The member that a chain of member pointers leads to.
template <auto First, auto... Rest>
auto& member_at(setting_groups& all) {
  return follow_path<First, Rest...>(all.edit<decltype(owner_of(First))>());
}

template <auto Member>
auto value_of(const setting_groups& all) {
  return all.of<decltype(owner_of(Member))>().*Member;
}

/// What setting a key does.
enum class effect : std::uint8_t {
  effective, ///< obeyed
  accepted,  ///< read without a word: Muster has no counterpart and needs none
  later,     ///< known, but this version does not act on it: a warning says so
  refused,   ///< never obeyed, on purpose: a warning says so
};

/// Declares one server setting, or one family of them.
struct row {
  /// Puts a value into its member; false if it is malformed or out of range.
  using setter = bool (*)(setting_groups&, std::string_view value, const row&);

  /// Dotted names without a product's prefix, separated by '|'; the first is
  /// the one to use. One that ends in ".*" stands for all names below it.
  std::string_view names{};
  effect does = effect::accepted;
  setter set = nullptr; ///< null: the value is not looked at
  std::uint64_t low = 0;
  std::uint64_t high = 0;
  /// For a choice: the values, separated by '|', maybe "value=same as".
  std::string_view choices{};
  /// What a good value is, for the error text: "a number from 1 to 9".
  std::string_view shape{};
  /// `later`: a value that needs no warning, since Muster does just that.
  std::string_view inert{};
  bool hidden = false; ///< the value is a secret: never shown
  /// Says what is missing, once for all rows with the same text.
  std::string_view missing{};
  /// A wrong value is only a warning: a released version started with it.
  bool is_lenient = false;
  /// Another product's way to say 0.
  std::string_view means_zero = {};
  /// A mistake in its name stops the start, because ignoring the setting could
  /// leave the node unprotected.
  bool is_protection = false;
  /// Two different values in one file stop the start, as for a protection.
  bool is_security = false;
  /// The value of a protection that asks for nothing, if it has one.
  std::string_view stock_value = {};
  /// An empty value, as left by an unset shell variable, causes a warning.
  bool needs_value = false;
  /// An empty value is assigned, instead of leaving the default.
  bool may_be_empty = false;
  /// The value is a number of bytes, and can have a unit.
  bool is_size = false;
};

} // namespace muster::keys
