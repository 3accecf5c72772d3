#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/common/text/json_out.hpp"
#include "protocols/nacos/configs/questions.hpp"
#include "protocols/nacos/http/calls.hpp"
#include "protocols/nacos/http/read.hpp"

/// Each handler of configs serves all versions. What these spell differently is
/// here, and follows from the request's path.
namespace muster::nacos::configs {

using http::response;
using handled = awaitable<or_error<response>>;

enum class dialect : std::uint8_t { v1, v2, admin, console };
dialect dialect_of(const http::request& request) noexcept;
inline bool is_in(const context& c, dialect which) noexcept {
  return dialect_of(c.request) == which;
}
inline bool is_v3(const context& c) noexcept {
  return dialect_of(c.request) >= dialect::admin;
}

/// Handlers and the check of permissions both go by these.
config_names names_of(const http::request& request) noexcept;

// -- requests -----------------------------------------------------------------

inline or_error<key_view> read_key(const context& c) {
  return read_config_key(c, names_of(c.request));
}
/// The parameter check; blank names pass.
or_error<void> check_key(const context& c, const key_view& key);
api_error missing_typed(const context& c, std::string_view name,
                        std::string_view type);
or_error<std::uint64_t> read_id(const context& c, std::string_view name);
or_error<std::int32_t> read_int(const context& c, std::string_view name,
                                std::int32_t if_blank);
/// The first 100 rows unless it says otherwise.
or_error<page> read_page(const context& c);
/// Between commas or repeated; blank ones are left out.
std::vector<std::string> read_list(const context& c, std::string_view name);
/// Whom the history names: who is said to act, else who has logged in.
std::string_view author_of(const context& c);

// -- answers ------------------------------------------------------------------

/// Puts an error into the version's form.
awaitable<response> respond(context& c, handled work);

inline std::unexpected<api_error> refused(const error& why) {
  return refuse(to_api_error(why));
}
/// An envelope with a message that `text_of` does not give; `data` is JSON.
api_error coded_error(unsigned status, int code, std::string_view message,
                      std::string_view data);
/// Of a write that a CAS, the number of grays or a capacity may refuse.
api_error write_error(const error& why);

std::string json_text(std::string_view text);
/// `data` is JSON. Bare in v1, where nothing is an empty body.
response data_answer(const context& c, std::string data);
/// The same in v1's own envelope.
response wrapped_answer(const context& c, std::string_view data,
                        std::string_view message = {}, int code = 200);
/// Opens a page and its list of rows: two `end()` close it.
void begin_page(common::json_out& json, const page& which, std::uint64_t total);
void text_or_null(common::json_out& json, std::string_view name,
                  std::string_view text);
/// `id` and the three names.
void write_names(common::json_out& json, const context& c, std::uint64_t id,
                 const key_view& key);

/// What v3 tells of a config or a gray in lists.
template <class Record>
void write_basics(common::json_out& json, const Record& record) {
  json.member("md5", record.md5())
      .member("type", record.type())
      .member("appName", record.app_name())
      .member("createTime", record.create_time_ms())
      .member("modifyTime", record.modify_time_ms());
}

} // namespace muster::nacos::configs
