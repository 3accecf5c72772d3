#include "protocols/apis/k8s/client/credentials.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <utility>

#include <yaml-cpp/yaml.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"

namespace muster::k8s {

namespace {
namespace credential_files {

namespace fs = std::filesystem;

constexpr std::size_t file_bytes_max = std::size_t{4} << 20U;

struct unusable : std::runtime_error {
  using std::runtime_error::runtime_error;
};

std::string read(const fs::path& path) {
  std::error_code failed;
  const auto size = fs::file_size(path, failed);
  if (failed)
    throw unusable("cannot read " + path.string() + ": " + failed.message());
  if (size > file_bytes_max)
    throw unusable(path.string() + " is larger than 4 MiB");
  std::ifstream in(path, std::ios::binary);
  if (!in)
    throw unusable("cannot open " + path.string());
  return {std::istreambuf_iterator<char>(in), {}};
}

std::string without_blanks(std::string text) {
  if (text.starts_with("\xEF\xBB\xBF"))
    text.erase(0, 3);
  std::erase_if(text, [](unsigned char c) { return c <= ' '; });
  return text;
}

std::string bearer(std::string token) {
  token = without_blanks(std::move(token));
  if (token.empty() || !ascii::is_made_of(token, "-._~+/=:"))
    throw unusable("the token is empty, or is not ASCII text");
  return "Bearer " + token;
}

http_url server_at(const std::string& url) {
  auto parsed = parse_http_url(url);
  if (!parsed)
    throw unusable("the server's address is not an http or https URL");
  if (parsed->path.ends_with('/'))
    parsed->path.pop_back();
  return std::move(*parsed);
}

outbound::trust_store_ptr trusting(std::string_view authorities,
                                   std::string_view certificate = {},
                                   std::string_view key = {}) {
  auto made = outbound::trust_store::from_pem(authorities, certificate, key);
  if (!made)
    throw unusable(made.error().message);
  return std::move(*made);
}

credentials of_pod(const fs::path& folder) {
  const auto variable = [](const char* name) -> std::string {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing changes the environment
    const char* value = std::getenv(name);
    if (value == nullptr || *value == 0)
      throw unusable(std::string(name)
                     + " is not set; outside a pod, name a kubeconfig");
    return value;
  };
  const auto host = variable("KUBERNETES_SERVICE_HOST");
  return {server_at("https://" + (host.contains(':') ? '[' + host + ']' : host)
                    + ':' + variable("KUBERNETES_SERVICE_PORT")),
          {.trusted = trusting(read(folder / "ca.crt"))},
          bearer(read(folder / "token")),
          without_blanks(read(folder / "namespace"))};
}

/// The cluster, the user or the context of a kubeconfig.
struct section {
  YAML::Node fields;
  fs::path folder; ///< relative paths start there

  std::string text(const std::string& name) const {
    const auto value = fields[name];
    return value && value.IsScalar() ? value.Scalar() : "";
  }

  std::string data_or_file(const std::string& name) const {
    auto data = without_blanks(text(name + "-data"));
    if (data.empty())
      return text(name).empty() ? "" : read(folder / text(name));
    std::erase(data, '=');
    auto decoded = decode(base64::plain, data);
    if (!decoded)
      throw unusable(name + "-data is not Base64");
    return std::move(*decoded);
  }

  section find(const std::string& kind, const std::string& name) const {
    for (const auto& one : fields[kind + 's'])
      if (one.IsMap() && section{one, {}}.text("name") == name && one[kind])
        return {one[kind], folder};
    throw unusable("it has no " + kind + " named \"" + name + '"');
  }
};

std::string authorization_of(const section& user) {
  for (const char* plugin : {"exec", "auth-provider"})
    if (user.fields[plugin] && user.fields[plugin].IsMap())
      throw unusable(std::string("its user has `") + plugin
                     + "`, but Muster runs no plugins; use a token, a "
                       "tokenFile or a client certificate");
  if (!user.text("tokenFile").empty())
    return bearer(read(user.folder / user.text("tokenFile")));
  if (!user.text("token").empty())
    return bearer(user.text("token"));
  if (user.text("username").empty())
    return {};
  return "Basic "
         + encode(base64::plain,
                  user.text("username") + ':' + user.text("password"));
}

credentials of_kubeconfig(const fs::path& path, std::string name) {
  const section all{YAML::Load(read(path)), path.parent_path()};
  if (!all.fields.IsMap())
    throw unusable("it is not a YAML mapping");
  if (name.empty())
    name = all.text("current-context");
  if (name.empty())
    throw unusable("it has no current-context");
  const auto context = all.find("context", name);
  const auto cluster = all.find("cluster", context.text("cluster"));
  const auto user = context.text("user").empty()
                        ? section{YAML::Node(YAML::NodeType::Map), {}}
                        : all.find("user", context.text("user"));
  if (!cluster.text("proxy-url").empty())
    throw unusable("proxy-url is not supported; set HTTPS_PROXY");
  auto authorization = authorization_of(user);
  return {server_at(cluster.text("server")),
          {.trusted = trusting(cluster.data_or_file("certificate-authority"),
                               user.data_or_file("client-certificate"),
                               user.data_or_file("client-key")),
           .server_name = cluster.text("tls-server-name"),
           .skip_verify = ascii::lower(cluster.text("insecure-skip-tls-verify"))
                          == "true"},
          std::move(authorization),
          context.text("namespace").empty() ? "default"
                                            : context.text("namespace")};
}

} // namespace credential_files
} // namespace

result<credentials> load_credentials(const credential_source& from) {
  const auto subject =
      from.kubeconfig.empty()
          ? "cannot use the pod's service account: "
          : "cannot use the kubeconfig " + from.kubeconfig + ": ";
  try {
    return from.kubeconfig.empty()
               ? credential_files::of_pod(from.account_folder)
               : credential_files::of_kubeconfig(from.kubeconfig, from.context);
  } catch (const credential_files::unusable& cause) {
    return fail(errc::failed_precondition, subject + cause.what());
  } catch (const YAML::Exception& cause) {
    return fail(
        errc::failed_precondition,
        subject + "its YAML is invalid or has the wrong structure"
            + (cause.mark.is_null()
                   ? ""
                   : " in line " + std::to_string(cause.mark.line + 1)));
  }
}

} // namespace muster::k8s
