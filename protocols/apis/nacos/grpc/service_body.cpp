#include "protocols/apis/nacos/grpc/service_body.hpp"

#include "protocols/base/async/render_slots.hpp"
#include "protocols/apis/nacos/codec/instance_json.hpp"

namespace muster::nacos::remote {

namespace {

std::string render(const naming::service_view& view, std::string_view clusters,
                   bool healthy_only) {
  std::string out;
  common::json_out json(out);
  write_service_info(json, view,
                     {.clusters = clusters, .healthy_only = healthy_only},
                     std::nullopt, {.grouped_name = false});
  out.front() = ','; // the head has opened the object
  return out;
}

} // namespace

void append_service_head(std::string& to, std::uint64_t stamp) {
  to += R"({"lastRefTime":)";
  common::json_out(to).value(stamp);
}

std::shared_ptr<const std::string>
service_body(const naming::service_view& view, std::string_view clusters,
             bool healthy_only) {
  if (!clusters.empty() || healthy_only)
    return std::make_shared<const std::string>(
      render(view, clusters, healthy_only));
  if (auto kept = view.rendered.find(common::service_slot::grpc_list))
    return kept;
  auto made = render(view, {}, false);
  made.shrink_to_fit(); // it stays as long as the view
  return view.rendered.keep(common::service_slot::grpc_list, std::move(made));
}

} // namespace muster::nacos::remote
