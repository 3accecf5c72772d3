#include "protocols/apis/conflux/http/responses.hpp"

#include <functional>
#include <new>
#include <string>
#include <utility>

#include <boost/json/memory_resource.hpp>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/http/query.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/http/error_status.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"

namespace muster::conflux {

namespace {

/// Limits parser memory, because `[0,0,0,…]` needs many times its text size.
class bounded_memory final : public json::memory_resource {
public:
  explicit bounded_memory(std::size_t bytes) noexcept : left_(bytes) {}

private:
  void* do_allocate(std::size_t bytes, std::size_t /*align*/) override {
    if (bytes > left_)
      throw std::bad_alloc();
    left_ -= bytes;
    return ::operator new(bytes);
  }
  void do_deallocate(void* at, std::size_t bytes,
                     std::size_t /*align*/) override {
    left_ += bytes;
    ::operator delete(at);
  }
  bool do_is_equal(const memory_resource& other) const noexcept override {
    return this == &other;
  }

  std::size_t left_;
};

struct error_kind {
  unsigned status;
  std::string_view word;
};

error_kind kind_of(const error& why) {
  const auto status = common::http_status_of(why.code);
  switch (why.code) {
  case errc::invalid_argument:
    return {status, "InvalidArgument"};
  case errc::out_of_range:
    return {413, "QuotaExceeded"};
  case errc::resource_exhausted:
    if (why.reason == error_reason::tenant_rate_limit)
      return {429, "QuotaExceeded"};
    // A full queue has the same code, but is only temporary.
    return why.reason == error_reason::tenant_quota
               ? error_kind{403, "QuotaExceeded"}
               : error_kind{status, "Unavailable"};
  case errc::unauthenticated:
    return {status, "Unauthenticated"};
  case errc::permission_denied:
    return {status, "PermissionDenied"};
  case errc::not_found:
    return {status, "NotFound"};
  case errc::already_exists:
    return {status, "AlreadyExists"};
  case errc::failed_precondition:
  case errc::aborted:
    return {status, "Conflict"};
  case errc::unimplemented:
    return {status, "NotImplemented"};
  case errc::unavailable:
    return {status, "Unavailable"};
  case errc::unknown:
  case errc::deadline_exceeded:
    return {504, "OutcomeUnknown"};
  default:
    return {status, "Internal"};
  }
}

std::string_view word_of(common::refusal_kind kind) {
  using enum common::refusal_kind;
  switch (kind) {
  case unauthenticated:
    return "Unauthenticated";
  case forbidden:
    return "PermissionDenied";
  case not_found:
    return "NotFound";
  case wrong_method:
    return "MethodNotAllowed";
  case body_too_large:
  case over_limit:
    return "QuotaExceeded";
  case busy:
    return "Unavailable";
  case failed:
    return "Internal";
  default:
    return "InvalidArgument";
  }
}

http::response refuse_with(error_kind kind, std::string_view message) {
  return respond(kind.status, json::object{{"error", kind.word},
                                           {"message", to_utf8(message)}});
}

http::response refuse(const common::refusal& why,
                      const http::request& /*request*/) {
  return refuse_with({common::status_of(why.kind), word_of(why.kind)},
                     why.detail);
}

/// This is only for the audit log; `admit` checks the permissions.
std::vector<std::string> name_path(const common::route& /*row*/,
                                   const http::request& request) {
  return {std::string(request.path)};
}

/// Names the subject of an administrative change, which the body may contain.
void describe_change(common::context& request, const json::object& given) {
  const auto& needs = request.row->needs;
  if (needs.what != common::action::write
      || needs.recorded != common::audited::by_action)
    return;
  for (const auto* member : {"name", "username", "role", "resource", "action",
                             "address", "raft_address", "target_node_id"}) {
    const auto* value = given.if_contains(member);
    if (value != nullptr && value->is_string())
      request.request.change_details.add(member, value->get_string());
    else if (value != nullptr && value->is_number())
      request.request.change_details.add(member, json::serialize(*value));
  }
}

awaitable<http::response> run_with_large_body(operation& what,
                                              common::context& request) {
  result<json::object> given;
  std::function<void()> parse = [&] {
    given = request_fields_of(request.request);
  };
  const auto ran = co_await common::offload(std::move(parse));
  if (!ran)
    co_return respond(ran.error());
  co_return co_await run(what, request, std::move(given));
}

} // namespace

call call_of(const common::context& request) {
  const auto& asked = request.request;
  return {request.node,
          api_context_of(request),
          asked.meta,
          asked.caller,
          std::string(asked.header("X-Idempotency-Key")),
          &request.admission->is_checked,
          asked.source_ip()};
}

result<json::value> read_json(std::string_view text) {
  text = common::without_byte_order_mark(text);
  if (!is_utf8(text))
    return fail(errc::invalid_argument, "the body is not UTF-8");
  bounded_memory room(4 * text.size() + (std::size_t{4} << 20));
  try {
    json::parse_options options;
    options.max_depth = 64;
    json::parser reader(&room, options);
    reader.reset(&room);
    json::error_code problem;
    const auto taken = reader.write(text, problem);
    if (problem)
      return fail(errc::invalid_argument, "the body is not valid JSON at byte "
                                              + std::to_string(taken + 1) + ": "
                                              + problem.message());
    return json::value(reader.release(), json::storage_ptr());
  } catch (const std::bad_alloc&) {
    return fail(errc::invalid_argument, "the body has too many values");
  }
}

void add_target(const http::request& request, json::object& input) {
  const auto query = query_of(request);
  for (const auto& [name, value] : query.all())
    input[name] = value;
  // An ID could select a different config than the path does.
  if (!request.path_value("name").empty())
    input.erase("id");
  for (const auto& [name, value] : request.path_values)
    input[name] = value;
}

result<json::object> request_fields_of(const http::request& request) {
  json::object given;
  if (!common::blank(request.body)) {
    auto body = read_json(request.body);
    MUSTER_TRY(body);
    if (!body->is_object())
      return fail(errc::invalid_argument, "the body must be a JSON object");
    given = std::move(body->get_object());
  }
  add_target(request, given);
  return given;
}

http::response respond(unsigned status, const json::value& body) {
  auto out = http::reply(status, "application/json", json::serialize(body));
  out.headers.emplace_back("X-Content-Type-Options", "nosniff");
  return out;
}

http::response respond(const error& why) {
  const auto kind = kind_of(why);
  auto out = refuse_with(kind, why.message);
  if (kind.status == 429 || kind.status == 503)
    out.headers.emplace_back("Retry-After", "1");
  if (kind.status == 401)
    out.headers.emplace_back("WWW-Authenticate", "Bearer");
  return out;
}

awaitable<http::response> run(operation& op, common::context& request,
                              result<json::object> input) {
  if (!input)
    co_return respond(input.error());
  describe_change(request, *input);
  const auto by = call_of(request);
  const auto done = co_await op(by, std::move(*input));
  co_return done ? respond(done->status, done->body) : respond(done.error());
}

awaitable<http::response> run(operation& op, common::context& request) {
  if (request.request.body.size() > common::large_input_bytes)
    return run_with_large_body(op, request);
  return run(op, request, request_fields_of(request.request));
}

common::product product_of(std::string_view context_path,
                           std::span<const common::route> rows,
                           std::shared_ptr<const api_context> shared) {
  return {.name = "conflux",
          .context_path = std::string(context_path),
          .routes = rows,
          .refuse = &refuse,
          .parts = std::move(shared),
          .paths = {.ignores_last_slash = true},
          .name_resources = &name_path};
}

} // namespace muster::conflux
