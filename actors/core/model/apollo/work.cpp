#include "actors/core/model/apollo/work.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/model/apollo/retention.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/command_set.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::model::apollo {

std::uint64_t work::allocate_id(std::string_view kind, std::uint64_t floor) {
  std::uint64_t last = 0;
  if (const auto stored = state.get(sequence_table, kind);
      stored && !key_codec::decode(*stored, last))
    corrupt("a sequence of Apollo does not parse");
  const auto next = std::max(last + 1, floor);
  state.put(sequence_table, kind, encode(next));
  return next;
}

std::string work::generate_name() {
  std::string name;
  std::ranges::copy_if(utc_text(time_ms).substr(0, 19),
                       std::back_inserter(name),
                       [](char c) { return c >= '0' && c <= '9'; });
  name += '-';
  auto bits = mix(by.nonce() ^ mix(allocate_id("name")));
  for (int digit = 0; digit < 16; ++digit, bits >>= 4U)
    name += "0123456789abcdef"[bits & 15U];
  return name;
}

void work::stamp(ap::Stamps& stamps) const {
  if (stamps.created_ms() == 0) {
    stamps.set_created_by(by.user());
    stamps.set_created_ms(time_ms);
  }
  stamps.set_modified_by(by.user());
  stamps.set_modified_ms(time_ms);
}

applied apply_whole(const apply_step& step, const ap::Author& by,
                    const google::protobuf::MessageLite& out,
                    const std::function<result<void>(work&)>& change) {
  draft_state draft(step.state);
  work on{draft, step.time_ms, by};
  if (auto done = change(on); !done)
    return step.refuse(std::move(done.error()));
  draft.write_to(step.state);
  auto outcome = step.done(0, false);
  outcome.result.data = to_bytes(out);
  return outcome;
}

result<ap::Namespace> namespace_at(const state_reader& state,
                                   const ap::Place& place) {
  auto row = namespaces::get(state, key_of(place));
  if (!row)
    return fail(errc::not_found, "namespace not found for " + in_words(place));
  return std::move(*row);
}

result<ap::Namespace> editable_at(const state_reader& state,
                                  const ap::Place& place) {
  auto row = namespace_at(state, place);
  if (row && row->has_link())
    return refuse("this namespace follows the Nacos config "
                  + row->link().data_id() + ": change it there");
  return row;
}

void put(work& on, const ap::Namespace& row) {
  namespaces::put(on.state, key_of(row.place()), row);
}

std::vector<ap::Item> items_of(const state_reader& state,
                               std::uint64_t namespace_id) {
  auto rows = rows_of<items>(state, encode(namespace_id));
  std::ranges::sort(rows, {}, [](const ap::Item& row) {
    return std::pair{row.line(), row.id()};
  });
  return rows;
}

void announce(work& on, const ap::Namespace& changed) {
  ap::Notice notice;
  notice.set_id(on.allocate_id("notice", on.time_ms));
  *notice.mutable_place() = changed.place();
  if (!changed.parent_cluster().empty())
    notice.mutable_place()->set_cluster(changed.parent_cluster());
  const auto key = key_of(notice.place());
  const auto last = notices::get(on.state, key);
  const auto kind = definitions::get(
      on.state, definition_key(notice.place().app(), notice.place().name()));
  // When a namespace is deleted, its definition may already be gone.
  notice.set_is_public(kind ? kind->is_public() : last && last->is_public());
  notices::put(on.state, key, notice, last);
}

void set_held(work& on, const ap::Place& place,
              const std::optional<error>& violation) {
  changes::set_held(on.state, policies::apollo_scope(place.env(), place.app()),
                    place.cluster() + '/' + place.name(), violation);
}

void erase_namespace(work& on, const ap::Namespace& row) {
  if (row.has_link()) {
    set_held(on, row.place(), std::nullopt);
    if (is_set_active(on.state, link_removal_command_set))
      on.state.erase(link_position_table, key_of(row.place()));
  }
  if (!row.branch().empty()) {
    auto place = row.place();
    place.set_cluster(row.branch());
    if (const auto branch = namespaces::get(on.state, key_of(place)))
      erase_namespace(on, *branch);
  }
  const auto prefix = encode(row.id());
  items::erase_prefix(on.state, prefix);
  commits::erase_prefix(on.state, prefix);
  releases::erase_prefix(on.state, prefix);
  histories::erase_prefix(on.state, prefix);
  retention::index_rows::erase_prefix(on.state, prefix);
  namespaces::erase(on.state, key_of(row.place()));
  announce(on, row);
}

} // namespace muster::model::apollo
