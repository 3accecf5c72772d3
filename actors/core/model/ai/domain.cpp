#include "actors/core/model/ai/domain.hpp"

#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/model/ai/agent.hpp"
#include "actors/core/model/ai/asset.hpp"
#include "actors/core/model/ai/entry.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/registry_index.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/config/values.hpp"

namespace muster::model {

namespace ai {

namespace {

/// Reads a config of the index's group, which is in the same partition. Returns
/// an empty record if there is none.
pb::ConfigRecord config_beside(const state_reader& state, pb::ConfigKey index,
                               std::string data_id) {
  index.set_data_id(std::move(data_id));
  return config_table::get(state, key_of(index)).value_or(pb::ConfigRecord());
}

entry load_entry(const state_reader& state, const layout& kind,
                 const pb::ConfigKey& key) {
  const auto stored = config_beside(state, key, key.data_id());
  return to_entry(kind, stem_in(kind, key.data_id()), stored.content(),
                  stored.revision());
}

void adopt_if_foreign(const state_reader& state, const pb::ConfigKey& key,
                      entry& one) {
  if (!asset::is_foreign(one.index))
    return;
  value descriptor;
  if (asset::is_prompt(*one.kind))
    descriptor = parse_value(
        config_beside(state, key, asset::descriptor_part(one.stem)).content());
  asset::adopt(one.index, object_of(descriptor));
}

/// Version `b-1` of agent `a` and version `1` of agent `a-b` map to the same
/// config. The indexes of both are in this partition.
bool is_card_taken(const state_reader& state, const pb::ConfigKey& key,
                   std::string_view part) {
  auto other = key;
  for (auto dash = part.find('-'); dash != std::string_view::npos;
       dash = part.find('-', dash + 1)) {
    other.set_data_id(std::string(part.substr(0, dash)));
    if (other.data_id() == key.data_id())
      continue;
    const auto found = load_entry(state, agent::stored_as, other);
    if (has_version(found.index, part.substr(dash + 1))
        || object_in(found.pending, "parts").contains(part))
      return true;
  }
  return false;
}

/// A new index gets the tags by which Nacos searches for it.
applied write_index(const apply_step& step, const entry& current,
                    const pb::AiChange& request, std::string content) {
  const auto fill = [&](auto& write) {
    *write.mutable_key() = request.key();
    write.set_md5(plain_md5_hex(content));
    write.set_content(std::move(content));
    write.set_type("json");
    write.set_user(request.user());
    write.set_source_ip(request.source_ip());
  };
  if (current.revision != 0) {
    pb::ConfigValueWrite update;
    fill(update);
    return config_value_domain::apply(step, update);
  }
  if (!request.may_create())
    return step.refuse(errc::aborted, "entry " + in_backticks(request.name())
                                          + " has been deleted");
  pb::ConfigPublish create;
  fill(create);
  create.set_app_name(request.name());
  if (!current.kind->tags.empty())
    create.set_tags(std::string(current.kind->tags).append(request.name()));
  create.set_cas_md5(std::string(cas_unique_name));
  return config_domain::apply(step, create);
}

/// Writes nothing before the last statement that can throw `rejection`.
applied apply_change(const apply_step& step, const layout& kind,
                     const pb::AiChange& request) {
  auto current = load_entry(step.state, kind, request.key());
  if (request.has_edit())
    adopt_if_foreign(step.state, request.key(), current);
  auto decided = decide(current, request, step.time_ms);
  if (!decided.next)
    return step.done(0, false);
  if (&kind == &agent::stored_as && request.has_put())
    for (const auto& part : decided.next->parts)
      if (is_card_taken(step.state, request.key(), part.key()))
        return step.refuse(errc::already_exists,
                           "config " + in_backticks(part.key())
                               + " belongs to another agent");
  auto journal = journal_of(current, std::move(*decided.next), request);
  if (!journal)
    return step.refuse(errc::aborted, "entry " + in_backticks(request.name())
                                          + " has pending writes");
  auto out = write_index(step, current, request, std::move(*journal));
  if (out.result.code != errc::ok)
    return out;
  build_index(step.state);
  out.result.data = std::move(decided.version);
  return out;
}

} // namespace

} // namespace ai

std::uint32_t ai_domain::command_set_of(const pb::AiCommand& command) {
  constexpr std::uint32_t resources_set = 9;
  const auto& request = command.change();
  return !request.put().resources().empty() || request.remove().with_resources()
             ? resources_set
             : command_set;
}

result<void> ai_domain::check(const pb::AiCommand& command) {
  if (!command.has_change())
    return {};
  const auto& request = command.change();
  pb::ConfigRemove same_fields;
  *same_fields.mutable_key() = request.key();
  same_fields.set_user(request.user());
  same_fields.set_source_ip(request.source_ip());
  return config_domain::check(same_fields);
}

applied ai_domain::apply(const apply_step& step, const pb::AiCommand& command) {
  if (!command.has_change()) {
    ai::build_index(step.state);
    return step.done(0, false);
  }
  const auto& key = command.change().key();
  const auto* kind = ai::layout_of(key.group(), key.data_id());
  if (!kind)
    return step.refuse(errc::invalid_argument,
                       "the config does not belong to an AI registry");
  try {
    return ai::apply_change(step, *kind, command.change());
  } catch (const ai::rejection& why) {
    return step.refuse(errc::aborted, why.cause.message);
  }
}

void ai_domain::query(const state_reader& state, const pb::AiQuery& request,
                      pb::AiAnswer& output) {
  output.set_is_indexed(ai::is_indexed(state));
  if (request.has_pending()
      && (output.is_indexed() || request.pending().may_scan()))
    ai::find_pending(state, request.pending().from(), output);
  if (request.has_mcp_name() && output.is_indexed())
    for (const auto& id : ai::mcp_ids_named(state, request.mcp_name().space(),
                                            request.mcp_name().name()))
      output.add_mcp_ids(id);
}

} // namespace muster::model
