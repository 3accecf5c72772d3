#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>

/// Describes which fields of a struct a Consul `?filter=` expression can name,
/// and how to read them.
///
/// Describe a struct once, by specializing `fields` next to it:
///
///     template <>
///     struct muster::filter::fields<check> : fields_of<check> {
///       static constexpr member all[] = {
///         field<&check::id>("CheckID"),
///         field<&status_text>("Status"), // a function that takes a check
///       };
///     };
///
/// A member's kind follows from its C++ type: string, integer, boolean, another
/// described struct, or a list or map of these. A function may return by value.
/// Filtering copies nothing and builds no tree. To expose one struct in two
/// ways, describe a thin wrapper for each.
///
/// Everything here is constant data and can be used on any thread.
namespace muster::filter {

/// A callback that receives the address of a value, valid during the call.
class visitor {
public:
  template <class F>
    requires(!std::same_as<F, visitor>)
  explicit constexpr visitor(const F& callee)
      : callee_{&callee}, call_{[](const void* f, const void* value) {
          return (*static_cast<const F*>(f))(value);
        }} {}

  bool operator()(const void* value) const { return call_(callee_, value); }

private:
  const void* callee_;
  bool (*call_)(const void*, const void*);
};

enum class kind : std::uint8_t { text, number, boolean, list, map, record };

struct member;

/// One C++ type as an expression sees it. Only what its kind needs is set.
struct type {
  kind is = kind::record;
  std::string_view (*text)(const void* value) = nullptr;
  std::int64_t (*number)(const void* value) = nullptr; ///< also for booleans
  bool (*empty)(const void* value) = nullptr;          ///< for lists and maps
  const type* element = nullptr;                       ///< for lists and maps
  /// Whether `visitor` returns true for any element of a list.
  bool (*any)(const void* list, visitor) = nullptr;
  /// Calls `visitor` with the element for that key, if there is one.
  bool (*find)(const void* map, const std::string& key, visitor) = nullptr;
  std::span<const member> members = {}; ///< for records
};

struct member {
  std::string_view name;
  const type* is;
  /// Calls the visitor with the field and returns its result.
  bool (*read)(const void* owner, visitor);
};

/// Specialize this, with a member `all`, for each struct that can be filtered.
template <class Struct>
struct fields;

template <class V>
concept text_like = std::convertible_to<const V&, std::string_view>;

template <class V>
concept map_like = requires(const V& map, const std::string& key) {
  typename V::mapped_type;
  map.find(key) == map.end();
};

template <class V>
concept list_like = std::ranges::input_range<const V>;

template <class V>
constexpr type describe();

template <class V>
inline constexpr type type_of = describe<V>();

template <map_like V>
constexpr type describe_map() {
  return {
      .is = kind::map,
      .empty =
          [](const void* map) { return static_cast<const V*>(map)->empty(); },
      .element = &type_of<typename V::mapped_type>,
      .find =
          [](const void* map, const std::string& key, visitor see) {
            const auto& entries = *static_cast<const V*>(map);
            const auto found = entries.find(key);
            if (found == entries.end())
              return false;
            // The iterator may return its entry by value.
            const auto& entry = *found;
            return see(&entry.second);
          }};
}

template <list_like V>
constexpr type describe_list() {
  using element = std::ranges::range_value_t<const V>;
  return {.is = kind::list,
          .empty =
              [](const void* list) {
                return std::ranges::empty(*static_cast<const V*>(list));
              },
          .element = &type_of<element>,
          .any =
              [](const void* list, visitor see) {
                for (const element& each : *static_cast<const V*>(list))
                  if (see(&each))
                    return true;
                return false;
              }};
}

template <class V>
constexpr type describe() {
  if constexpr (text_like<V>) {
    return {.is = kind::text, .text = [](const void* value) {
              return std::string_view(*static_cast<const V*>(value));
            }};
  } else if constexpr (std::integral<V>) {
    static_assert(std::signed_integral<V> || sizeof(V) < sizeof(std::int64_t),
                  "does not fit into a signed number");
    return {.is = std::same_as<V, bool> ? kind::boolean : kind::number,
            .number = [](const void* value) {
              return static_cast<std::int64_t>(*static_cast<const V*>(value));
            }};
  } else if constexpr (map_like<V>) {
    return describe_map<V>();
  } else if constexpr (list_like<V>) {
    return describe_list<V>();
  } else {
    return {.is = kind::record, .members = fields<V>::all};
  }
}

/// The base of a `fields` specialization. It provides `field<reader>("Name")`.
template <class Struct>
struct fields_of {
  /// `Read` points to a member, or to a function that takes the struct.
  template <auto Read>
  static constexpr member field(std::string_view name) {
    using result = std::remove_cvref_t<
        std::invoke_result_t<decltype(Read), const Struct&>>;
    return {name, &type_of<result>, [](const void* owner, visitor see) {
              // GCC 14 takes a named reference to the value for a dangling one.
              return see(&static_cast<const result&>(
                  std::invoke(Read, *static_cast<const Struct*>(owner))));
            }};
  }
};

} // namespace muster::filter
