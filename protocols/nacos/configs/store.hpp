#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "muster/record.pb.h"
#include "protocols/common/calls/node_calls.hpp"
#include "protocols/nacos/codec/config_form.hpp"

/// Whole configs: found, searched and published, for HTTP and gRPC alike.
/// Nothing here asks who may. What is passed by reference or as a view lives
/// until the call has ended.
namespace muster::nacos::configs {

using boost::asio::awaitable;

/// A formal version.
struct stored_config {
  config_key key;
  pb::ConfigRecord record;
};

/// Rows of one page, and ids of one call.
inline constexpr std::size_t rows_max = 10'000;
/// Of the records of one call; beyond it the call fails with `out_of_range`.
inline constexpr std::size_t answer_bytes_max = 64U << 20U;

/// Which configs of one namespace. What is empty asks for nothing.
struct search_request {
  std::string space = {};
  std::string group = {};
  std::string data_id = {};
  /// In `group`, `data_id` and `tags`, `*` stands for any characters.
  bool is_blur = false;
  std::string app_name = {};
  std::vector<std::string> tags = {};  ///< any of them
  std::vector<std::string> types = {}; ///< any of them
  /// Of the whole content, with `*`.
  std::string content = {};
  std::uint64_t offset = 0;
  std::size_t limit = 100; ///< at most `rows_max`; 0: only counts
  bool with_content = false;
};

struct search_page {
  std::uint64_t total = 0;
  /// In the order in which they were made.
  std::vector<stored_config> rows;
};

awaitable<result<std::optional<stored_config>>> find(common::asker by,
                                                     key_view key);

/// In the order of `ids`, each once, of any namespace; unknown ones are left
/// out.
awaitable<result<std::vector<stored_config>>>
find_by_ids(common::asker by, const std::vector<std::uint64_t>& ids,
            bool with_content);

awaitable<result<search_page>> search(common::asker by,
                                      const search_request& wanted);

enum class if_present : std::uint8_t { overwrite, refuse };

/// Of a form that has passed `check_form`. `already_exists`: refused as asked;
/// `failed_precondition`: over a capacity; `aborted`: `cas_md5` is another one.
/// To remove: `common::change_config` with `remove_command`.
awaitable<result<model::outcome>>
publish(common::asker by, const config_form& form, const request_rules& rules,
        if_present mode = if_present::overwrite);

} // namespace muster::nacos::configs
