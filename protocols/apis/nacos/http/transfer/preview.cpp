#include "protocols/apis/nacos/http/transfer/preview.hpp"

#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::nacos::transfer {

namespace {

/// A preview has no further contents once it is larger than this.
constexpr std::size_t preview_content_bytes = 4U << 20U;

/// Fields that the target keeps are left out.
std::string version_json(const transfer_item& config) {
  std::string out;
  common::json_out json(out);
  json.object()
      .member("content", config.content)
      .member("type", config.type)
      .member("desc", config.details[model::description_field])
      .member("encryptedDataKey", config.encrypted_data_key);
  if (config.app_name)
    json.member("appName", *config.app_name);
  if (config.tags)
    json.member("configTags", *config.tags);
  json.end();
  return out;
}

std::string_view target_state(const transfer_item& config,
                              const target& current, const destination& to) {
  if (current.md5.empty())
    return "absent";
  if (!to.caller.may(
          access::action::read,
          resource_name(config_type, {to.space, config.group, config.data_id})))
    return "unreadable";
  return current.md5 == common::md5_hex(config.content) ? "same" : "different";
}

} // namespace

std::string preview_digest(std::span<const transfer_item> all,
                           std::span<const target> targets,
                           const destination& to) {
  auto digest = to.space;
  // Unlike an MD5, a revision reveals nothing about an unreadable content.
  for (std::size_t i = 0; i < all.size(); ++i)
    digest = common::md5_hex(digest + '/' + all[i].path() + version_json(all[i])
                             + (targets[i].md5.empty()
                                    ? std::string()
                                    : std::to_string(targets[i].revision)));
  return digest;
}

std::string preview_json(const transfer_batch& sent,
                         std::span<const target> targets, const destination& to,
                         std::size_t content_from) {
  std::string out;
  common::json_out json(out);
  json.object().member("digest", preview_digest(sent.configs, targets, to));
  json.key("items").array();
  std::size_t content_bytes = 0;
  for (std::size_t i = 0; i < sent.configs.size(); ++i) {
    const auto& config = sent.configs[i];
    json.object()
        .member("groupName", config.group)
        .member("dataId", config.data_id)
        .member("target", target_state(config, targets[i], to));
    if (i >= content_from && content_bytes < preview_content_bytes) {
      const auto version = version_json(config);
      content_bytes += version.size();
      json.member_raw("version", version);
    }
    json.end();
  }
  json.end().key("unrecognized").values(sent.unrecognized).end();
  return out;
}

} // namespace muster::nacos::transfer
