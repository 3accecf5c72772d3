#include "actors/core/model/catalog/tables.hpp"

#include <algorithm>

#include "actors/core/base/ascii.hpp"

namespace muster::model::catalog {

namespace {

std::string moment(std::uint64_t time_ms, std::string_view key) {
  return key_codec::encode(time_ms) + std::string(key);
}

} // namespace

std::string on_host(std::string_view host, std::string_view id) {
  return key_codec::encode(lower(host), id);
}

std::vector<std::string> session_of_key(std::string_view key,
                                        const pb::KvRecord& record) {
  if (record.session().empty())
    return {};
  return {key_codec::encode(record.session()) + std::string(key)};
}

std::vector<std::string> time_of_tombstone(std::string_view key,
                                           const pb::KvTombstone& record) {
  return {moment(record.time_ms(), key)};
}

std::vector<std::string> time_of_delay(std::string_view key,
                                       const pb::LockDelayRecord& record) {
  return {moment(record.until_ms(), key)};
}

std::vector<std::string> needs_of_session(std::string_view key,
                                          const pb::SessionRecord& record) {
  std::vector<std::string> out{on_host(record.host(), "") + std::string(key)};
  for (const auto* checks : {&record.host_checks(), &record.service_checks()})
    for (const auto& check : *checks)
      if (auto need = on_host(record.host(), check) + std::string(key);
          std::ranges::find(out, need) == out.end())
        out.push_back(std::move(need));
  return out;
}

std::vector<std::string> id_of_host(std::string_view key,
                                    const pb::HostRecord& record) {
  if (record.id().empty())
    return {};
  return {key_codec::encode(record.id()) + std::string(key)};
}

std::vector<std::string>
name_of_service(std::string_view key, const pb::HostedServiceRecord& record) {
  return {key_codec::encode(lower(record.name())) + std::string(key)};
}

std::string index_of_service(std::string_view name) {
  return "service/" + lower(name);
}

std::string index_of_documents(std::string_view kind) {
  return "documents/" + std::string(kind);
}

std::string document_key(std::string_view kind, std::string_view name) {
  return std::string(kind) + '/' + std::string(name);
}

std::vector<std::string> session_of_document(std::string_view key,
                                             const pb::DocumentRecord& record) {
  if (record.session().empty())
    return {};
  return {key_codec::encode(record.session()) + std::string(key)};
}

void touch(const apply_step& step, std::string_view group) {
  pb::IndexRecord record;
  record.set_index(step.index.value);
  index_table::put(step.state, group, record);
}

} // namespace muster::model::catalog
