#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "protocols/apis/bridge/verify/sources.hpp"

/// Compares what every server of both sides gives to clients. It must not share
/// a conversion or a filter with the copying, or it would confirm its mistakes.
/// The lint therefore keeps this folder from including `rules` and `sync`.
namespace muster::bridge::verify {

/// A service, config, key or release that some server has listed.
struct subject {
  std::vector<std::string> name_parts;
  std::set<std::string> clusters = {}, unhealthy = {};
  bool has_running_provider = false;
};
using subject_map = std::map<std::string, subject>; ///< by name

/// What one server gives to clients: the attributes of each instance, or of the
/// main and the gray version.
using attributes = std::map<std::string, std::string>;
using answer = std::map<std::string, attributes>;

/// The services or the entries of one scope.
class survey {
public:
  virtual ~survey() = default;

  virtual async<void> list(source& server, subject_map& into) = 0;
  virtual async<answer> read(source& server, const subject& wanted) = 0;
  virtual std::vector<std::string>
  compare(const subject& compared, answer old_system, answer muster) const = 0;
  /// Whether `list` has fetched all that `read` returns.
  virtual bool reads_from_memory() const { return false; }
};

std::unique_ptr<survey> nacos_services(std::string space,
                                       std::string bridge_id);
/// It ignores the configs in `own_copies` as long as only Muster has them.
std::unique_ptr<survey> nacos_configs(std::string space,
                                      std::set<std::string> own_copies);
std::unique_ptr<survey> consul_services(std::string bridge_id);
std::unique_ptr<survey> consul_keys(std::string prefix);

struct finding {
  std::string subject, message;
  /// Otherwise a server could not be asked.
  bool is_difference = true;
};

/// One run over any number of surveys. One thread uses it.
class comparison {
public:
  /// `pause` follows each subject. Without one, several are read at once.
  comparison(std::vector<std::unique_ptr<source>> servers, const clock& time,
             milliseconds pause, std::stop_token stop);

  /// Fails if no server of one side responds.
  async<void> run(survey& wanted);
  const std::vector<finding>& findings() const { return findings_; }

private:
  /// The messages about each subject.
  using message_map = std::map<std::string, std::vector<std::string>>;

  /// With `earlier`, it reads only those subjects.
  async<message_map> compare_all(survey& wanted, const message_map* earlier);
  async<std::vector<std::string>> compare_one(survey& wanted,
                                              const subject& compared);
  /// Fails if that was the last server of its side.
  result<void> give_up(source& server, const error& cause);

  std::vector<std::unique_ptr<source>> servers_;
  std::set<const source*> lost_;
  const clock& time_;
  const milliseconds pause_;
  const std::stop_token stop_;
  std::vector<finding> findings_;
};

// -- for the surveys ----------------------------------------------------------

/// Parses a JSON response. With `may_be_absent`, a 404 or an empty body does
/// not call `read`, and is no error.
async<void> get_json(source& server, std::string path, parameters query,
                     json_reader read, bool may_be_absent = false);
result<void> require_success(const reply& response);

/// The marks that a copy may have in addition to its original's metadata.
bool is_mark(std::string_view key);
/// Whether another bridge of this cluster has brought an instance with this
/// `muster.source`. The clients of the old system never had it.
bool is_of_other_bridge(std::string_view mark, std::string_view bridge_id);

std::vector<std::string> compare_instances(const subject& service,
                                           const answer& old_system,
                                           const answer& muster);
/// The items are `main`, and `gray` for what that API calls `gray_name`.
std::vector<std::string> compare_versions(const answer& old_system,
                                          const answer& muster,
                                          const std::string& gray_name);

} // namespace muster::bridge::verify
