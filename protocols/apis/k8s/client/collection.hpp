#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/apis/k8s/client/object.hpp"

namespace muster::k8s {

/// A local cache of Kubernetes objects, filled by list and watch requests.
class object_store {
public:
  virtual ~object_store() = default;

  /// Keeps an object of a list until `end_list`. This may run on another
  /// thread, while the rest of the store is read.
  virtual void stage(const json::value& object) = 0;
  /// A complete list replaces the content. An incomplete one is dropped.
  virtual void end_list(bool is_complete) = 0;
  /// Applies a watch event. Returns whether the content has changed.
  virtual bool change(const json::value& object, bool is_deleted) = 0;
};

/// The objects of one kind by their `id_of`, reduced to what their user needs.
/// Pure; used on one thread.
template <class Object>
class collection final : public object_store {
public:
  /// Returns nullopt for an object that does not matter. Must be pure.
  using reader = std::optional<Object> (*)(const json::value&);
  using object_map = std::map<std::string, Object, std::less<>>;

  explicit collection(reader read) : read_(read) {}

  void stage(const json::value& object) override {
    if (auto kept = read_(object))
      staged_.insert_or_assign(id_of(object), std::move(*kept));
  }

  void end_list(bool is_complete) override {
    if (is_complete) {
      objects_.swap(staged_);
      ++lists_;
    }
    staged_.clear();
  }

  bool change(const json::value& object, bool is_deleted) override {
    auto id = id_of(object);
    auto kept = is_deleted ? std::nullopt : read_(object);
    const auto* known = find(id);
    if (kept ? known != nullptr && *known == *kept : known == nullptr)
      return false;
    if (kept)
      objects_.insert_or_assign(id, std::move(*kept));
    else
      objects_.erase(id);
    changed_.insert(std::move(id));
    return true;
  }

  const object_map& objects() const noexcept { return objects_; }
  const Object* find(std::string_view id) const {
    const auto found = objects_.find(id);
    return found != objects_.end() ? &found->second : nullptr;
  }
  /// The number of complete lists so far. A list can change any object.
  std::uint64_t lists() const noexcept { return lists_; }
  /// The IDs that watch events have changed since the last call.
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }

private:
  const reader read_;
  object_map objects_, staged_;
  std::set<std::string> changed_;
  std::uint64_t lists_ = 0;
};

} // namespace muster::k8s
