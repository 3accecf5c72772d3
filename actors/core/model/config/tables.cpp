#include "actors/core/model/config/tables.hpp"

namespace muster::model {

std::vector<std::string> config_id(std::string_view,
                                   const pb::ConfigRecord& record) {
  return {key_codec::encode(record.id())};
}

std::string config_space(std::string_view key, const pb::ConfigRecord&) {
  std::string space;
  if (!key_codec::take(key, space))
    corrupt("config key does not parse");
  return key_codec::encode(space);
}

std::vector<std::string> change_time(std::string_view,
                                     const pb::HistoryRecord& record) {
  return {key_codec::encode(record.change_time_ms(), record.nid())};
}

std::string_view config_of_history(std::string_view key) {
  return key.substr(0, key.size() - sizeof(std::uint64_t));
}

std::string key_of(const config_key& key) {
  return key_codec::encode(key.space, key.group, key.data_id);
}

std::string key_of(const pb::ConfigKey& key) {
  return key_codec::encode(key.namespace_id(), key.group(), key.data_id());
}

std::string gray_key(std::string_view config, std::string_view name) {
  std::string key(config);
  key_codec::append(key, name);
  return key;
}

std::string history_key(std::string_view config, std::uint64_t nid) {
  std::string key(config);
  key_codec::append(key, ~nid);
  return key;
}

config_key to_config_key(const pb::ConfigKey& key) {
  return {key.namespace_id(), key.group(), key.data_id()};
}

config_key take_config_key(std::string_view& row) {
  config_key key;
  if (!key_codec::take(row, key.space) || !key_codec::take(row, key.group)
      || !key_codec::take(row, key.data_id))
    corrupt("a config's key does not parse");
  return key;
}

config_key parse_config_key(std::string_view bytes) {
  config_key key;
  if (!key_codec::decode(bytes, key.space, key.group, key.data_id))
    corrupt("config key does not parse");
  return key;
}

} // namespace muster::model
