#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "muster/record.pb.h"
#include "protocols/apis/nacos/codec/config_form.hpp"
#include "protocols/frontend/store/node_calls.hpp"

/// Finds, searches and publishes configs, for HTTP and gRPC. It checks no
/// permissions. References and views must stay valid until the call ends.
namespace muster::nacos::configs {

using boost::asio::awaitable;

/// A config's formal (not gray) version.
struct stored_config {
  config_key key;
  pb::ConfigRecord record;
};

/// The limit on the rows of one page and the ids of one call.
inline constexpr std::size_t rows_max = 10'000;
/// A call whose records exceed this total size fails with `out_of_range`.
inline constexpr std::size_t response_bytes_max = 64U << 20U;

/// Selects configs in one namespace. An empty field does not filter.
struct search_request {
  std::string space = {};
  std::string group = {};
  std::string data_id = {};
  /// Whether `*` is a wildcard in `group`, `data_id` and `tags`.
  bool is_blur = false;
  std::string app_name = {};
  std::vector<std::string> tags = {};  ///< any of them must match
  std::vector<std::string> types = {}; ///< any of them must match
  /// A pattern for the whole content, with `*` as a wildcard.
  std::string content = {};
  std::uint64_t offset = 0;
  std::size_t limit = 100; ///< at most `rows_max`; 0 only counts
  bool with_content = false;
  std::uint64_t ignored_case = 0; ///< bits of `config::ignored_case`
};

struct search_page {
  std::uint64_t total = 0;
  /// The rows are in order of creation.
  std::vector<stored_config> rows;
};

awaitable<result<std::optional<stored_config>>> find(common::call_scope by,
                                                     key_view key);

/// Returns configs of any namespace in the order of `ids`. Duplicate and
/// unknown ids are skipped.
awaitable<result<std::vector<stored_config>>>
find_by_ids(common::call_scope by, const std::vector<std::uint64_t>& ids,
            bool with_content);

awaitable<result<search_page>> search(common::call_scope by,
                                      const search_request& request);

enum class if_present : std::uint8_t { overwrite, refuse };

/// Publishes a form that has passed `check_form`. Fails with `already_exists`
/// as `mode` requests, with `failed_precondition` if a capacity is exceeded,
/// and with `aborted` if `cas_md5` does not match. To remove a config, call
/// `common::change_config` with `remove_command`.
awaitable<result<model::outcome>>
publish(common::call_scope by, const config_form& form,
        const request_rules& rules, if_present mode = if_present::overwrite);

} // namespace muster::nacos::configs
