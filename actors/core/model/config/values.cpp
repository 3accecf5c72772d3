#include "actors/core/model/config/values.hpp"

#include <algorithm>
#include <string>

#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/tables.hpp"

namespace muster::model {

namespace {

constexpr std::size_t response_bytes_max = 32U << 20U;

/// Returns the log index at which an id was created.
std::uint64_t index_of(std::uint64_t id) {
  return id / make_id(partition_id{0}, log_index{1});
}

pb::ConfigRemove removal_of(const pb::ConfigValueWrite& command) {
  pb::ConfigRemove out;
  *out.mutable_key() = command.key();
  out.set_user(command.user());
  out.set_source_ip(command.source_ip());
  return out;
}

pb::ConfigPublish publication_of(const pb::ConfigValueWrite& command,
                                 const std::optional<pb::ConfigRecord>& was) {
  pb::ConfigPublish out;
  *out.mutable_key() = command.key();
  out.set_content(command.content());
  out.set_md5(command.md5());
  out.set_user(command.user());
  out.set_source_ip(command.source_ip());
  out.set_type(was ? was->type() : command.type());
  if (was)
    copy_fields(*was, out);
  return out;
}

/// Moves the config's key from the start of `row` into `key`, and returns
/// whether the query matches that config.
bool is_asked(const pb::ConfigValuesRead& what, std::string_view& row,
              config_key& key) {
  key = take_config_key(row);
  const auto& name = what.name();
  return key.space == name.space() && key.group == name.group()
         && (what.is_prefix() ? key.data_id.starts_with(name.data_id())
                              : key.data_id == name.data_id());
}

/// Reads only the newest row of each config.
std::uint64_t newest_in_history(const state_reader& state,
                                const pb::ConfigValuesRead& what,
                                std::string from) {
  std::uint64_t newest = 0;
  while (!from.empty()) {
    std::string next;
    state.scan(history_table::id, from,
               [&](std::string_view row, std::string_view /*record*/) {
                 config_key key;
                 std::uint64_t inverted = 0;
                 if (is_asked(what, row, key)
                     && key_codec::take(row, inverted)) {
                   newest = std::max(newest, index_of(~inverted));
                   next = history_key(key_of(key), 0);
                 }
                 return false;
               });
    from = std::move(next);
  }
  return newest;
}

} // namespace

result<void> config_value_domain::check(const pb::ConfigValueWrite& command) {
  return config_domain::check(removal_of(command));
}

applied config_value_domain::apply(const apply_step& step,
                                   const pb::ConfigValueWrite& command) {
  const auto was = config_table::get(step.state, key_of(command.key()));
  if (!was && !command.has_content())
    return step.done(0, false);
  if (command.has_revision()
      && command.revision() != (was ? was->revision() : 0))
    return step.refuse(
        errc::aborted,
        "the config has changed: its revision is not the expected one");
  if (!command.has_content())
    return config_domain::apply(step, removal_of(command));
  if (was && was->content() == command.content())
    return step.done(was->id(), true);
  return config_domain::apply(step, publication_of(command, was));
}

void config_value_domain::query(const state_reader& state,
                                const pb::ConfigValuesRead& request,
                                pb::ConfigValues& output) {
  const auto& name = request.name();
  const auto first =
      key_of(config_key{name.space(), name.group(), name.data_id()});
  std::size_t bytes = 0;
  state.scan(config_table::id, first,
             [&](std::string_view row, std::string_view stored) {
               config_key key;
               if (!is_asked(request, row, key))
                 return false;
               auto record = config_table::parse(stored);
               auto& out = *output.add_rows();
               out.set_data_id(std::move(key.data_id));
               out.set_created(index_of(record.id()));
               out.set_revision(record.revision());
               if (request.with_content())
                 out.set_content(std::move(*record.mutable_content()));
               output.set_revision(std::max(output.revision(), out.revision()));
               bytes += out.data_id().size() + out.content().size();
               return bytes <= response_bytes_max;
             });
  if (bytes > response_bytes_max) {
    output.clear_rows();
    output.set_is_too_much(true);
  } else if (request.is_prefix() || output.rows().empty()) {
    output.set_revision(
        std::max(output.revision(), newest_in_history(state, request, first)));
  }
}

} // namespace muster::model
