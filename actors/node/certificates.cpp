#include "actors/node/certificates.hpp"

#include <utility>

#include <sys/stat.h>

namespace muster {

namespace {

result<std::shared_ptr<net::tls_context>>
read_tls(const settings::client_tls_group& from, const net::tls_names& names) {
  if (!from.is_on())
    return nullptr;
  net::tls_settings wanted;
  wanted.files = {from.ca, from.certificate, from.key, from.key_password.text,
                  true};
  wanted.names = names;
  wanted.clients = from.clients == "need"   ? net::client_certificates::required
                   : from.clients == "want" ? net::client_certificates::optional
                                            : net::client_certificates::unasked;
  wanted.versions = from.versions;
  wanted.ciphers = from.ciphers;
  return net::tls_context::load(wanted);
}

} // namespace

result<std::shared_ptr<runtime::tls_credentials>>
peer_credentials(const settings& s, const std::string& host) {
  if (!s.cluster.has_tls())
    return nullptr;
  return runtime::tls_credentials::load(
      {s.cluster.tls_ca, s.cluster.tls_certificate, s.cluster.tls_key}, host);
}

result<std::shared_ptr<net::tls_context>> http_tls(const settings& s) {
  return read_tls(
      s.tls,
      {{"tls.ca", "tls.cert", "tls.key"}, "tls.protocols", "tls.ciphers"});
}

result<std::shared_ptr<net::tls_context>> sdk_tls(const settings& s) {
  // Errors name the setting in effect: the SDK port's own or the general one.
  const auto name = [](const std::string& own, std::string_view if_own,
                       std::string_view else_of_all) {
    return own.empty() ? else_of_all : if_own;
  };
  const auto& own = s.sdk_tls;
  return read_tls(
      s.tls_of_sdk(),
      {{name(own.ca, "remote.server.rpc.tls.trustCollectionCertFile", "tls.ca"),
        name(own.certificate, "remote.server.rpc.tls.certChainFile",
             "tls.cert"),
        name(own.certificate, "remote.server.rpc.tls.certPrivateKey",
             "tls.key")},
       name(own.versions, "remote.server.rpc.tls.protocols", "tls.protocols"),
       name(own.ciphers, "remote.server.rpc.tls.ciphers", "tls.ciphers")});
}

std::vector<std::string> certificate_files(const settings& s, bool with_peers) {
  const auto sdk = s.tls_of_sdk();
  std::vector<std::string> all{s.tls.certificate, s.tls.key, s.tls.ca,
                               sdk.certificate,   sdk.key,   sdk.ca};
  if (with_peers)
    all.insert(all.end(), {s.cluster.tls_ca, s.cluster.tls_certificate,
                           s.cluster.tls_key});
  std::erase(all, std::string{});
  return all;
}

file_watch::file_watch(std::vector<std::string> paths)
    : paths_(std::move(paths)), known_(read_stamps()), seen_(known_) {}

std::vector<file_watch::stamp> file_watch::read_stamps() const {
  std::vector<stamp> all;
  for (const auto& path : paths_) {
    struct stat file {};
    auto& one = all.emplace_back();
    if (::stat(path.c_str(), &file) != 0)
      continue;
    one.changed_ns = std::int64_t{file.st_mtim.tv_sec} * 1'000'000'000
                     + file.st_mtim.tv_nsec;
    one.inode = file.st_ino;
    one.size = file.st_size;
  }
  return all;
}

bool file_watch::changed() {
  auto now = read_stamps();
  const bool settled = now == seen_;
  seen_ = std::move(now);
  if (!settled || seen_ == known_)
    return false;
  known_ = seen_;
  return true;
}

} // namespace muster
