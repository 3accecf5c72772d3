#include "protocols/apis/xds/server/rule_configs.hpp"

#include <functional>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/xds/mapping/registry.hpp"
#include "protocols/apis/xds/rules/istio_rules.hpp"
#include "protocols/apis/xds/rules/rule_size.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::xds {

namespace {

using boost::asio::awaitable;

constexpr std::uint64_t history_rows_max = 16;

/// The rule configs of one namespace, which are all in one partition.
struct config_reader {
  frontend::store partition;
  std::string space;
  std::string domain_suffix;

  void set_name(const std::string& data_id, pb::ConfigName& to) const {
    to.set_space(space);
    to.set_group(std::string(rule_group));
    to.set_data_id(data_id);
  }

  /// Without a data ID, this lists all configs but not their contents.
  awaitable<result<api::answer>> read_values(const std::string& data_id) const {
    pb::Query query;
    auto& wanted = *query.mutable_config_values();
    set_name(data_id, *wanted.mutable_name());
    wanted.set_is_prefix(data_id.empty());
    wanted.set_with_content(!data_id.empty());
    return partition.read_local(std::move(query));
  }

  awaitable<result<void>> parse(const std::string& content,
                                std::uint64_t revision,
                                result<rule_document>& to) const {
    return common::offload([this, &content, revision, &to] {
      to = read_config_version(content, revision, space, domain_suffix);
    });
  }

  /// The newest row is first. An update's row has the content before it, and an
  /// insertion's the new one.
  awaitable<result<api::answer>>
  read_history(const std::string& data_id) const {
    pb::Query query;
    set_name(data_id, *query.mutable_history()->mutable_config());
    query.mutable_history()->set_limit(history_rows_max);
    return partition.read_local(std::move(query));
  }

  /// Adds the size of the documents to `size`.
  awaitable<result<void>> add_versions(const std::string& data_id,
                                       std::vector<past_version>& to,
                                       std::size_t& size) const {
    const auto found = co_await read_history(data_id);
    MUSTER_CO_TRY(found);
    // Each row says when the version before it in this loop was published.
    to.push_back({0, config_source_name(space, data_id), nullptr});
    bool is_dated = false;
    for (const auto& row : found->what->history().rows()) {
      if (row.publish_type() == "gray")
        continue;
      if (!std::exchange(is_dated, true))
        to.back().order = row.nid();
      if (row.op() != "U" || size > namespace_size_max)
        break;
      result<rule_document> read;
      MUSTER_CO_TRY(co_await parse(row.content(), 0, read));
      if (!read)
        continue;
      size += size_of(*read);
      to.push_back({0, to.back().source,
                    std::make_shared<const rule_document>(std::move(*read))});
      is_dated = false;
    }
    co_return result<void>{};
  }

  /// What it finds stands in for the current `revision`.
  awaitable<result<void>> find_last_valid(changed_config& of,
                                          std::uint64_t revision) const {
    const auto found = co_await read_history(of.data_id);
    MUSTER_CO_TRY(found);
    for (const auto& row : found->what->history().rows()) {
      if (row.publish_type() == "gray")
        continue;
      if (row.op() == "D")
        break;
      result<rule_document> read;
      MUSTER_CO_TRY(co_await parse(row.content(), revision, read));
      if (read)
        of.last_valid = std::move(*read);
      of.was_never_valid = !read && row.op() == "I";
      if (read || row.op() == "I")
        break;
    }
    co_return result<void>{};
  }

  awaitable<result<void>> read_one(std::string data_id,
                                   rule_configs& to) const {
    const auto found = co_await read_values(data_id);
    MUSTER_CO_TRY(found);
    const auto& values = found->what->config_values();
    changed_config made{data_id,
                        fail(errc::invalid_argument,
                             "the config is larger than 256 KiB; split it")};
    if (!values.rows().empty()) {
      const auto& row = values.rows(0);
      to.revisions[data_id] = row.revision();
      MUSTER_CO_TRY(co_await parse(row.content(), row.revision(), made.read));
    } else if (!values.is_too_much()) { // it was deleted meanwhile
      to.revisions.erase(data_id);
      co_return result<void>{};
    }
    // The rule set would refuse more anyway, so it is not kept until then.
    if (to.size > 2 * namespace_size_max)
      made.read =
          fail(errc::resource_exhausted, std::string(namespace_size_message));
    else if (!made.read)
      MUSTER_CO_TRY(co_await find_last_valid(made, to.revisions[data_id]));
    to.size += made.read         ? size_of(*made.read)
               : made.last_valid ? size_of(*made.last_valid)
                                 : 0;
    to.changed.push_back(std::move(made));
    co_return result<void>{};
  }
};

config_reader reader_for(api::node& node, std::string space,
                         std::string domain_suffix) {
  const auto partition =
      model::config_partition(space, rule_group, node.facts().partitions);
  return {frontend::store(node, {}, partition), std::move(space),
          std::move(domain_suffix)};
}

} // namespace

result<rule_document> read_config_version(std::string_view content,
                                          std::uint64_t revision,
                                          std::string_view space,
                                          std::string_view domain_suffix) {
  auto out = read_istio_rules(content, space, domain_suffix);
  if (out) {
    out->revision = revision;
    out->text = content;
    out->has_history = true;
  }
  return out;
}

awaitable<result<rule_configs>> read_rule_configs(api::node& node,
                                                  std::string space,
                                                  config_revisions known,
                                                  std::string domain_suffix) {
  const auto reader =
      reader_for(node, std::move(space), std::move(domain_suffix));
  const std::string all;
  const auto listed = co_await reader.read_values(all);
  MUSTER_CO_TRY(listed);
  rule_configs out;
  // An error would keep a starting node from serving any namespace.
  out.are_too_many = listed->what->config_values().is_too_much();
  if (out.are_too_many)
    out.revisions = known;
  for (const auto& row : listed->what->config_values().rows()) {
    out.revisions[row.data_id()] = row.revision();
    if (known[row.data_id()] == row.revision())
      continue;
    MUSTER_CO_TRY(co_await reader.read_one(row.data_id(), out));
  }
  co_return out;
}

awaitable<result<std::vector<past_version>>>
read_rule_histories(api::node& node, std::string space,
                    std::vector<std::string> data_ids,
                    std::string domain_suffix) {
  const auto reader =
      reader_for(node, std::move(space), std::move(domain_suffix));
  std::vector<past_version> out;
  std::size_t size = 0;
  for (const auto& data_id : data_ids)
    MUSTER_CO_TRY(co_await reader.add_versions(data_id, out, size));
  co_return out;
}

} // namespace muster::xds
