#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/nacos/configs/questions.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/base/text/json_out.hpp"

/// Request parsing and response formats of Nacos' config API. They differ by
/// API version, which the path selects, so one handler serves all versions.
namespace muster::nacos::configs {

using http::response;

enum class dialect : std::uint8_t { v1, v2, admin, console };
dialect dialect_of(const http::request& request) noexcept;
inline bool is_in(const context& c, dialect which) noexcept {
  return dialect_of(c.request) == which;
}
inline bool is_v3(const context& c) noexcept {
  return dialect_of(c.request) >= dialect::admin;
}

/// Returns the parameter names for both the handlers and the permission check.
config_names names_of(const http::request& request) noexcept;

// -- requests -----------------------------------------------------------------

inline or_error<key_view> read_key(const context& c) {
  return read_config_key(c, names_of(c.request));
}
/// Validates the names in the key. Blank names pass.
or_error<void> check_key(const context& c, const key_view& key);
api_error missing_typed(const context& c, std::string_view name,
                        std::string_view type);
or_error<std::uint64_t> read_id(const context& c, std::string_view name);
or_error<std::int32_t> read_int(const context& c, std::string_view name,
                                std::int32_t if_blank);
/// The default is the first page of 100 rows.
or_error<page> read_page(const context& c);
/// Reads a comma-separated or repeated parameter and skips blank elements.
std::vector<std::string> read_list(const context& c, std::string_view name);
/// Returns the user for the history: the one that the request names, or else
/// the authenticated one.
std::string_view author_of(const context& c);

// -- responses ----------------------------------------------------------------

/// Builds an envelope with a message that `text_of` lacks. `data` is JSON.
api_error coded_error(unsigned status, int code, std::string_view message,
                      std::string_view data);
/// Converts the error of a write, which a CAS, the limit on gray versions or a
/// capacity may have rejected.
api_error write_error(const error& why);

std::string json_text(std::string_view text);
/// `data` is JSON. v1 has no envelope, and sends no data as an empty body.
response data_response(const context& c, std::string data);
/// Like `data_response`, but v1 uses its own envelope.
response wrapped_response(const context& c, std::string_view data,
                          std::string_view message = {}, int code = 200);
/// Opens a page and its array of rows. Two calls of `end()` close them.
void begin_page(common::json_out& json, const page& which, std::uint64_t total);
void text_or_null(common::json_out& json, std::string_view name,
                  std::string_view text);
/// Writes `id`, the namespace, the group and the dataId.
void write_names(common::json_out& json, const context& c, std::uint64_t id,
                 const key_view& key);

/// Writes the members that v3 lists show for a config or a gray version.
template <class Record>
void write_basics(common::json_out& json, const Record& record) {
  json.member("md5", record.md5())
      .member("type", record.type())
      .member("appName", record.app_name())
      .member("createTime", record.create_time_ms())
      .member("modifyTime", record.modify_time_ms());
}

} // namespace muster::nacos::configs
