#include "protocols/apis/console/relay.hpp"

#include <functional>
#include <optional>
#include <utility>

#include "protocols/base/async/offload.hpp"
#include "protocols/base/http/cookies.hpp"
#include "protocols/base/http/request_id.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/frontend/http/request_audit.hpp"
#include "protocols/frontend/http/request_call.hpp"
#include "protocols/frontend/http/worker_call.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"

namespace muster::console {

namespace {

using common::refusal;
using common::refusal_kind;

/// This is not `Authorization`, where Consul's handlers look for their token.
constexpr std::string_view token_header = "X-Console-Session";
constexpr std::string_view headers_passed_on[] = {"X-Forwarded-For",
                                                  "X-Real-IP", "User-Agent"};

constexpr common::permission logged_in{
    common::scope::console, common::action::read, common::resource::identity};

common::shown_credentials read_session(const http::request& request) {
  return {.token = request.header(token_header)};
}

common::auth_switches all_or_none(bool asks_who) {
  return {asks_who, asks_who, asks_who, asks_who};
}

answer told(http::response made) {
  if (made.live)
    return {501, "streaming responses are not available through the console"};
  if (!made.rendered)
    return {made.status, std::string(made.body_view())};
  const auto body = made.rendered->find("\r\n\r\n") + 4;
  return {http::status_of(made), made.rendered->substr(body)};
}

} // namespace

/// The request that a call describes, and the route that it matches.
class relay::attempt {
public:
  attempt(const relay& by, const http::request& page, const call& wanted)
      : consul_token_(
          common::url_decode(http::cookie_of(page, consul_cookie))) {
    request.verb = wanted.verb;
    request.target = wanted.target;
    request.body = wanted.body;
    request.peer_ip = page.peer_ip;
    request.is_tls = page.is_tls;
    request.meta.trace = page.meta.trace;
    request.headers.assign(wanted.headers.begin(), wanted.headers.end());
    request.headers.emplace_back(token_header,
                                 http::cookie_of(page, session_cookie));
    request.headers.emplace_back("X-Consul-Token", consul_token_);
    for (const auto name : headers_passed_on)
      if (page.has_header(name))
        request.headers.emplace_back(name, page.header(name));
    refused = find(by);
  }
  attempt(const attempt&) = delete;

  http::request request;
  /// Null if the request is rejected immediately.
  const common::bound_route* to = nullptr;
  std::optional<refusal> refused;

private:
  std::optional<refusal> find(const relay& by) {
    const auto no = [](refusal_kind kind, std::string why) {
      return refusal{kind, std::move(why), nullptr, {}};
    };
    if (!http::set_path(request, request.target, path_))
      return no(refusal_kind::malformed, "request target is malformed");
    if (auto fine = request.check_params(); !fine)
      return no(refusal_kind::malformed, std::move(fine.error().message));
    const auto found = by.unlimited_.find(request);
    if (found.route == nullptr
        || (request.has_encoded_slash && !found.owner->paths.slashes_in_values))
      return no(refusal_kind::not_found,
                "this path is not available through the console");
    const auto& row = *found.route->row;
    if (by.tables_.originals[found.route->index].row->long_poll
        && request.params().find("index"))
      return no(refusal_kind::malformed,
                "blocking queries are not available through the console");
    const auto own = row.body_bytes_max;
    if (request.body.size() > (own != 0 ? own : by.limits_.body_bytes_default))
      return no(refusal_kind::body_too_large, "the request body is too large");
    to = found.route;
    return std::nullopt;
  }

  const std::string consul_token_;
  std::string path_;
};

relay::tables relay::reachable(std::span<const common::product> products,
                               const reach& reach_of) {
  tables out;
  out.owners.assign(products.begin(), products.end());
  for (const auto& owner : out.owners) {
    auto& rows = out.rows.emplace_back();
    for (const auto& row : owner.routes)
      if (const auto needs = reach_of(owner, row)) {
        rows.emplace_back(row).needs = *needs;
        if (needs->subject == common::audit_subject::by_resource)
          rows.back().needs.subject = row.needs.subject;
        rows.back().long_poll = false; // the relay makes no blocking calls
        out.originals.push_back({&row, &owner});
      }
    auto& product = out.products.emplace_back(owner);
    product.routes = rows;
    product.read_credentials = &read_session;
    // The page does not need to know the configured context path.
    if (owner.name == "nacos")
      product.context_path = "/nacos";
  }
  return out;
}

relay::relay(std::span<const common::product> products, const reach& reach_of,
             const http::server_settings& like, const api::node& node)
    : needs_identity_(like.auth.any()), limits_(like.limits),
      audit_(like.audit), tables_(reachable(products, reach_of)),
      auth_(all_or_none(needs_identity_), node, like.authn),
      limited_(tables_.products, auth_, like.compat_switches, node,
               like.traffic),
      unlimited_(tables_.products, auth_, like.compat_switches, node) {
  // nop
}

boost::asio::awaitable<answer>
relay::make(common::context& page, const call& requested, purpose why) const {
  std::optional<attempt> parsed;
  std::function<void()> parse = [&] {
    parsed.emplace(*this, page.request, requested).request.params();
  };
  const auto ran = co_await common::offload_if_large(requested.body.size(),
                                                     std::move(parse));
  if (!ran)
    co_return answer{503, ran.error().message};
  auto& one = *parsed;
  auto& request = one.request;
  if (one.refused)
    co_return told(common::plain_refusal(*one.refused, request));
  const auto& original = tables_.originals[one.to->index];
  const auto& checks = why == purpose::first ? limited_ : unlimited_;
  // A token is verified immediately, so a login is never needed here.
  const auto admission = checks.check(*one.to, request);
  http::response made;
  if (admission.refused) {
    made = checks.refuse(*admission.refused, one.to->owner, request);
  } else {
    request.meta.deadline =
        page.node.time().steady() + limits_.request_deadline;
    // The relay's route checks the session; the original route checks the rest.
    pipeline::request_access admitted(chain(), *one.to->row, *one.to->owner,
                                      request, admission.who, page.client,
                                      limits_.rights_every);
    common::context inner{page.node,
                          request,
                          page.client,
                          page.metrics,
                          original.owner->parts.get(),
                          original.row,
                          &admitted};
    if (http::runs_on_io_thread(*original.row, request)) {
      made = co_await admitted.call(inner);
    } else {
      http::worker_call in_worker(inner);
      auto done = co_await in_worker.run();
      if (!done)
        co_return answer{503, done.error().message};
      made = std::move(*done);
    }
    if (const auto late = admitted.refusal(inner, made))
      made = checks.refuse(*late, one.to->owner, request);
  }
  // Consul's handlers set their token as the caller; the user is more useful.
  if (admission.who.by.who)
    request.caller.who = admission.who.by.who;
  if (audit_ && why == purpose::first)
    if (auto record = http::audit_record_of({one.to->row, original.owner},
                                            request, made)) {
      record->set_door("console");
      record->set_request_id(common::generate_request_id());
      audit_->add(std::move(*record));
    }
  co_return told(std::move(made));
}

bool relay::would_admit(const http::request& page,
                        const call& requested) const {
  attempt one(*this, page, requested);
  if (one.refused)
    return false;
  // A node that is merely busy has not revoked any permissions.
  const pipeline::http_view view(*one.to->row, *one.to->owner, one.request);
  return !chain().admit_caller(view).denied;
}

access::principal_ptr relay::user_of(const http::request& page) const {
  const login_view view(page);
  return chain().admit_caller(view).who.by.who;
}

login_view::login_view(const http::request& page) noexcept
    : request_view(logged_in, {}, access::transport_kind::http, page.peer_ip),
      page_(page) {}

common::shown_credentials login_view::credentials() const {
  return {.token = http::cookie_of(page_, session_cookie)};
}

} // namespace muster::console
