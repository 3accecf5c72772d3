#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/ai/document.hpp"
#include "muster/ai.pb.h"

/// Computes changes to AI registry entries, such as MCP servers and prompts.
///
/// An entry's configs are in several partitions, so no command can write them
/// all. The index config decides: a change is committed once it is stored
/// there, together with its pending writes to other configs and to services.
///
/// `apply` runs these functions, and so does a front end that has to use
/// compare-and-swap. Their results are stored, so they must not change once the
/// command is released. Pure, any thread; they throw `rejection`.
namespace muster::model::ai {

/// The members that Muster adds to an index.
inline constexpr std::string_view pending_member = "musterPending";
inline constexpr std::string_view change_member = "musterChange";

/// All registries, sorted by their `index_group`.
extern const std::array<const layout*, 5> registries;
/// Returns null if the config is not the index of an entry.
const layout* layout_of(std::string_view group, std::string_view data_id);
std::string stem_in(const layout& kind, std::string_view data_id);

/// An entry as it was read.
struct entry {
  const layout* kind = nullptr;
  std::string stem;
  object index; ///< empty if the entry does not exist
  std::uint64_t revision = 0;
  std::string change_id; ///< the id of the last change
  object pending;        ///< the writes that may be outstanding

  std::string name() const { return text_in(index, kind->name_member); }
  std::string data_id() const { return stem + std::string(kind->index_suffix); }
};

entry to_entry(const layout& kind, std::string stem, std::string_view content,
               std::uint64_t revision);

struct decision {
  std::optional<change> next = {}; ///< nullopt if there is nothing to do
  std::string version = {};        ///< of the draft that was added or submitted
};

decision decide(const entry& current, const pb::AiChange& request,
                std::uint64_t now_ms);

/// Returns the content of the index config that commits `next`. Earlier pending
/// writes stay in it. Returns nullopt if those have to be finished first,
/// because `next` contradicts them or there is no room for both.
std::optional<std::string> journal_of(const entry& current, change next,
                                      const pb::AiChange& request);

} // namespace muster::model::ai
