#include "actors/core/model/config/queries.hpp"

#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/tables.hpp"

namespace muster::model {

std::vector<config_key> config_names(const state_reader& state,
                                     std::string_view space) {
  std::vector<config_key> found;
  scan_prefix(state, table_id::config, key_codec::encode(space),
              [&](std::string_view key, std::string_view) {
                found.push_back(parse_config_key(key));
                return true;
              });
  return found;
}

std::vector<std::pair<std::string, std::uint64_t>>
config_counts(const state_reader& state) {
  std::vector<std::pair<std::string, std::uint64_t>> found;
  scan_prefix(state, table_id::config_count, {},
              [&](std::string_view key, std::string_view value) {
                std::string space;
                if (!key_codec::decode(key, space))
                  corrupt("key of a config count");
                found.emplace_back(std::move(space), parse_count(value));
                return true;
              });
  return found;
}

std::vector<pb::HistoryRecord> history(const state_reader& state,
                                       const config_key& key,
                                       std::uint64_t before,
                                       std::size_t limit) {
  const auto config = key_of(key);
  const auto from =
      before == 0 ? std::string() : history_key(config, before - 1);
  std::vector<pb::HistoryRecord> rows;
  for (auto& [_, row] : history_table::read(state, config, from, limit).rows)
    rows.push_back(std::move(row));
  return rows;
}

void to_wire(const config_key& in, pb::ConfigName& out) {
  out.set_space(in.space);
  out.set_group(in.group);
  out.set_data_id(in.data_id);
}

config_key from_wire(const pb::ConfigName& in) {
  return {in.space(), in.group(), in.data_id()};
}

void config_domain::query(const state_reader& state, const std::string& space,
                          pb::ConfigNames& output) {
  for (const auto& key : config_names(state, space))
    to_wire(key, *output.add_names());
}

void config_domain::query(const state_reader& state, bool,
                          pb::ConfigCounts& output) {
  for (const auto& [space, count] : config_counts(state)) {
    auto& row = *output.add_rows();
    row.set_space(space);
    row.set_count(count);
  }
}

void config_domain::query(const state_reader& state,
                          const pb::HistoryRead& request,
                          pb::HistoryRows& output) {
  for (auto& row : history(state, from_wire(request.config()), request.before(),
                           request.limit()))
    *output.add_rows() = std::move(row);
}

} // namespace muster::model
