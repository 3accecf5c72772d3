#include "protocols/apis/apollo/nacos/calls.hpp"

#include <map>
#include <utility>

#include "actors/core/base/properties.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::apollo {

namespace {

using links_domain = model::apollo_nacos_domain;

/// A longer text would hold up the other connections of the thread.
constexpr std::size_t read_here_bytes_max = std::size_t{16} << 10U;

/// As in Java, the last value of a duplicate key wins.
std::string take_properties(std::string_view text, nx::Version& into) {
  std::map<std::string, ap::Value*> known;
  std::string problem;
  const auto take = [&](property one) {
    if (!problem.empty())
      return;
    auto*& value = known[one.key];
    if (!value)
      value = into.add_values();
    if (one.key.empty())
      problem = "line " + std::to_string(one.line) + ": the key is empty";
    else if (known.size() > model::apollo::namespace_items_max)
      problem = "more than "
                + std::to_string(model::apollo::namespace_items_max) + " keys";
    value->set_key(std::move(one.key));
    value->set_value(std::move(one.value));
  };
  if (const auto line =
          read_properties(common::without_byte_order_mark(text), take))
    return "line " + std::to_string(*line) + ": a malformed \\u escape";
  return problem;
}

/// Returns a description of the problem if the text is invalid.
std::string take_values(std::string text, std::string_view format,
                        bool has_masks, nx::Version& into) {
  if (!is_utf8(text))
    return "it is not UTF-8";
  if (format == "properties")
    return take_properties(text, into);
  if (const auto syntax = common::syntax_named(format))
    if (const auto fault = frontend::syntax_fault_in(*syntax, text, has_masks))
      return fault->text();
  auto& only = *into.add_values();
  only.set_key(model::apollo::content_key);
  only.set_value(std::move(text));
  return {};
}

nx::Version with_values(nx::Version version, std::string_view format,
                        bool has_masks) {
  const auto wrong = take_values(std::exchange(*version.mutable_content(), {}),
                                 format, has_masks, version);
  if (!wrong.empty()) {
    version.clear_values();
    version.set_problem("the config cannot be read as " + std::string(format)
                        + ": " + to_utf8(wrong.substr(0, 256)));
  }
  return version;
}

awaitable<result<nx::Changed>> write_links(frontend::store client,
                                           nx::Change what) {
  *what.mutable_by() = author_named("nacos");
  auto done = co_await client.write<links_domain>(what);
  co_return parsed<nx::Changed>(data_of(std::move(done)));
}

} // namespace

partition_id partition_of(const api::node& node, const ap::Link& config) {
  return model::config_partition(config.namespace_id(), config.group(),
                                 node.facts().partitions);
}

awaitable<result<nx::Found>> read_nacos(api::node& node, nx::Read query) {
  return read<links_domain>(node, {}, query, consistency::local);
}

awaitable<result<nx::Changed>> change_nacos(const frontend::job_round& round,
                                            nx::Change change) {
  return write_links({round, model::apollo::home}, std::move(change));
}

awaitable<result<nx::Found>> read_versions(api::node& node,
                                           nx::Read::Versions query) {
  const frontend::store client(node, {}, partition_of(node, query.config()));
  nx::Read whole;
  *whole.mutable_versions() = std::move(query);
  return client.read<links_domain>(whole, consistency::linearizable,
                                   parse_error);
}

awaitable<result<nx::Version>> as_release(api::node& node,
                                          const ap::Link& config,
                                          nx::Version version,
                                          std::string name) {
  if (version.md5().empty() || !version.problem().empty())
    co_return version;
  const auto format = model::apollo::format_of(name);
  const api::request_meta meta;
  const common::call_scope by{node, meta};
  const auto scope = model::policies::nacos_scope(config.namespace_id());
  const auto has_masks = co_await frontend::has_masks(by, scope);
  MUSTER_CO_TRY(has_masks);
  std::function<result<nx::Version>()> job = [&] {
    return with_values(std::move(version), format, *has_masks);
  };
  if (version.content().size() <= read_here_bytes_max)
    co_return job();
  co_return co_await common::run_on_worker(std::move(job));
}

} // namespace muster::apollo
