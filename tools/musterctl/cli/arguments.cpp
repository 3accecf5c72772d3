#include "tools/musterctl/cli/arguments.hpp"

#include <cstddef>
#include <iterator>
#include <map>
#include <utility>

#include <CLI/CLI.hpp>

#include "actors/core/base/redaction.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/environment.hpp"

namespace muster::ctl {

namespace {

/// The declaration that applies to `command`: its own, or the nearest parent's.
const CLI::Option* declaration_of(const CLI::App& command,
                                  const std::string& flag) {
  for (const auto* at = &command; at != nullptr; at = at->get_parent())
    if (const auto* option = at->get_option_no_throw(flag))
      return option;
  return nullptr;
}

std::vector<std::string> long_flags_of(const CLI::App& command) {
  std::vector<std::string> out;
  for (const auto* at = &command; at != nullptr; at = at->get_parent())
    for (const auto* option : at->get_options())
      out.insert(out.end(), option->get_lnames().begin(),
                 option->get_lnames().end());
  for (auto& name : out)
    name.insert(0, "--");
  return out;
}

/// Quotes a word that resembles a command. Others may be misplaced secrets.
std::string quoted_command(const std::string& word) {
  constexpr std::size_t name_bytes_max = 20;
  constexpr const char* letters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_8";
  return word.size() <= name_bytes_max
                 && word.find_first_not_of(letters) == word.npos
             ? "'" + word + "'"
             : "(not shown, because it may be a secret)";
}

/// The value in `--output=json`, `-o=json` or `-ojson`.
std::string attached_value(const std::string& word, const std::string& flag) {
  return word.substr(flag.size() + (word[flag.size()] == '=' ? 1 : 0));
}

/// Such a command saves the connection options instead of using them.
bool manages_contexts(const CLI::App& command) {
  const auto* parent = command.get_parent();
  return parent != nullptr && parent->get_name() == "context";
}

bool connects_to_node(const CLI::App& command) {
  for (const auto* at = &command; at->get_parent() != nullptr;
       at = at->get_parent())
    if (const auto* option = at->get_option_no_throw("--node"))
      return option->get_group() == global_options;
  return false;
}

class argument_scanner {
public:
  argument_scanner(const CLI::App& root, std::vector<std::string> words)
      : root_(root), input_(std::move(words)) {
    out_.command = &root;
  }

  scanned_arguments scan() && {
    while (next_ < input_.size() && input_[next_] != "--") {
      const auto& word = input_[next_++];
      if (word.size() > 1 && word.starts_with('-'))
        take_option(word);
      else
        take_word(word);
    }
    for (; next_ < input_.size(); ++next_)
      out_.words.push_back(input_[next_]);
    insert_global_options();
    if (const auto nodes = globals_.find("--node"); nodes != globals_.end())
      out_.values["--node"] = CLI::detail::join(nodes->second, ",");
    return std::move(out_);
  }

private:
  void take_word(const std::string& word) {
    if (word == "help" && out_.command == &root_) {
      wants_help_ = true;
      return;
    }
    out_.words.push_back(word);
    std::vector<std::string> names;
    for (const auto* each : subcommands_of(*out_.command)) {
      if (each->check_name(word)) {
        out_.command = each;
        command_end_ = out_.words.size();
        return;
      }
      names.push_back(each->get_name());
    }
    ++out_.argument_count;
    if (names.empty() || !out_.mistake.empty())
      return;
    out_.mistake =
        "unknown command " + quoted_command(word) + suggestion(word, names);
    out_.has_unknown_command = true;
  }

  void take_option(const std::string& word) {
    const bool is_long = word.starts_with("--");
    const auto flag = word.substr(0, is_long ? word.find('=') : 2);
    const auto* option = declaration_of(*out_.command, flag);
    if (option == nullptr && out_.mistake.empty())
      out_.mistake =
          "unknown option '" + std::string(leading_name(flag)) + "'"
          + (is_long ? suggestion(flag, long_flags_of(*out_.command)) : "");
    const bool takes_value =
        option != nullptr && option->get_items_expected_min() > 0;
    const bool value_follows =
        takes_value && flag == word && next_ < input_.size();
    if (takes_value && flag == word && !value_follows) {
      out_.unfinished_flag = option->get_name();
    } else if (takes_value) {
      const auto value =
          value_follows ? input_[next_] : attached_value(word, flag);
      out_.values[option->get_name()] = value;
      if (option->get_group() == global_options) {
        globals_[is_long ? flag : option->get_name()].push_back(value);
        next_ += value_follows ? 1 : 0;
        return;
      }
    }
    out_.words.push_back(word);
    if (value_follows)
      out_.words.push_back(input_[next_++]);
  }

  void insert_global_options() {
    // A command that prints raw content does so unless its own flag is given.
    const auto* output = declaration_of(*out_.command, "--output");
    if (const auto format = variable("MUSTER_OUTPUT");
        !format.empty() && !output->get_type_name().contains("raw"))
      globals_.try_emplace("--output", 1, format);
    std::vector<std::string> words;
    for (const auto& [flag, values] : globals_) {
      const auto* option = declaration_of(*out_.command, flag);
      if ((option->get_group() != global_options
           && !manages_contexts(*out_.command))
          || option == root_.get_option_no_throw(flag))
        continue;
      if (flag == "--node") {
        words.insert(words.end(), {flag, CLI::detail::join(values, ",")});
        continue;
      }
      for (const auto& value : values)
        words.insert(words.end(), {flag, value});
    }
    if (wants_help_)
      words.emplace_back("--help");
    out_.words.insert(std::next(out_.words.begin(),
                                static_cast<std::ptrdiff_t>(command_end_)),
                      words.begin(), words.end());
  }

  const CLI::App& root_;
  std::vector<std::string> input_;
  std::size_t next_ = 0;
  std::size_t command_end_ = 0;
  bool wants_help_ = false;
  std::map<std::string, std::vector<std::string>> globals_;
  scanned_arguments out_;
};

} // namespace

scanned_arguments scan_arguments(const CLI::App& root,
                                 std::vector<std::string> words) {
  return argument_scanner(root, std::move(words)).scan();
}

result<void> prepare_connections(const scanned_arguments& given) {
  // A broken context must not stop `restore`, or its own removal.
  if (!connects_to_node(*given.command))
    return {};
  context_choice choice;
  if (given.values.contains("--context"))
    choice.name = given.value_of("--context");
  choice.nodes = given.value_of("--node", given.value_of("--server"));
  choice.prefers_local_node = given.command->get_name() == "health";
  MUSTER_TRY(activate_context(choice));
  auto certificate = variable("MUSTER_CLIENT_CERT");
  auto key = variable("MUSTER_CLIENT_KEY");
  if (const auto* context = active_context();
      context != nullptr && !context->client_certificate.empty()
      && !given.values.contains("--client-cert")) {
    certificate = context->client_certificate;
    key = context->client_key;
  }
  use_client_certificate(given.value_of("--client-cert", certificate),
                         given.value_of("--client-key", key));
  return {};
}

std::string full_name(const CLI::App& command) {
  const auto* parent = command.get_parent();
  return (parent == nullptr ? "" : full_name(*parent) + ' ')
         + command.get_name();
}

std::vector<const CLI::App*> subcommands_of(const CLI::App& command) {
  return command.get_subcommands([](const CLI::App*) { return true; });
}

} // namespace muster::ctl
