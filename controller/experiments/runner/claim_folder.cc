#include "controller/experiments/runner/claim_folder.h"

#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/experiments/runner/result_folder.h"
#include "controller/report/encode.h"
#include "controller/report/experiments/claims_index.h"
#include "controller/report/experiments/experiment_page.h"
#include "controller/report/experiments/plots.h"
#include "os/files.h"
#include "os/percent.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

namespace ordeal::cli {
namespace {

using experiments::MeasuredClaim;

struct ClaimFolder {
  experiments::Series series;
  std::vector<MeasuredClaim> claims;  ///< by name; without results until read_all_results
  std::filesystem::path path;

  [[nodiscard]] const experiments::Episode* find_episode(const std::string& id) const {
    const auto found = std::find_if(series.episodes.begin(), series.episodes.end(),
                                    [&](const experiments::Episode& episode) { return episode.id == id; });
    return found == series.episodes.end() ? nullptr : &*found;
  }
};

Status add_claim(const std::filesystem::path& file, ClaimFolder& folder) {
  Result<experiments::Experiment> experiment = load_experiment({file});
  if (!experiment.ok()) return experiment.error();
  if (!experiment->claim || experiment->name != file.stem()) {
    return invalid_argument(fmt::format("{}:1: a file in this folder needs a 'claim', and the name '{}'",
                                        file.string(), file.stem().string()));
  }
  for (const std::string& id : experiment->claim->episodes) {
    if (folder.find_episode(id) != nullptr) continue;
    const auto tree = experiments::read_tree(experiment->text, file);
    return invalid_argument(fmt::format("{}: series/episodes.yaml has no episode '{}'",
                                        tree->find("claim")->find("episodes")->place(), id));
  }
  folder.claims.push_back({*std::move(experiment), {}});
  return {};
}

Result<ClaimFolder> read_claims(const ClaimsOptions& options) {
  const std::filesystem::path path = options.folder.empty() ? shipped_claims_folder() : options.folder;
  const std::string episodes = path / "series" / "episodes.yaml";
  const Result<std::string> text = os::read_file(episodes);
  if (!text.ok()) return text.error();
  Result<experiments::Series> series = experiments::parse_series(*text, episodes);
  if (!series.ok()) return series.error();
  std::set<std::filesystem::path> files;
  std::error_code error;
  for (std::filesystem::directory_iterator at(path, error), end; !error && at != end; at.increment(error)) {
    if (at->path().extension() == ".yaml" && !at->path().filename().string().starts_with('.'))
      files.insert(at->path());
  }
  if (error) return os::path_error("list", path, error.value());
  ClaimFolder folder{*std::move(series), {}, path};
  for (const std::filesystem::path& file : files) {
    if (Status added = add_claim(file, folder); !added.ok()) return added.error();
  }
  return folder;
}

void read_all_results(ClaimFolder& folder, const std::string& store) {
  for (MeasuredClaim& claim : folder.claims)
    claim.results = experiments::ResultFolder(store, claim.experiment).read_results();
}

/// Takes the newest results that another build measured with the same plans. Returns whether it did.
bool adopt_other_build(MeasuredClaim& claim, const std::string& store) {
  std::multimap<std::filesystem::file_time_type, std::string, std::greater<>> newest_first;
  const std::filesystem::path versions =
      experiments::ResultFolder(store, claim.experiment).path().parent_path();
  for (const std::string& hash : claim.results.other_versions) {
    const std::filesystem::path copy = versions / hash / "experiment.yaml";
    // Hashed by this build, so that only Ordeal's version and the texts may differ.
    const Result<experiments::Experiment> measured = load_experiment({copy});
    std::error_code error;  // Ignored: the file then counts as the oldest.
    if (measured.ok() && measured->hash == claim.experiment.hash)
      newest_first.emplace(std::filesystem::last_write_time(copy, error), hash);
  }
  const std::string own = claim.experiment.hash;
  for (const auto& version : newest_first) {
    claim.experiment.hash = version.second;
    experiments::Results results = experiments::ResultFolder(store, claim.experiment).read_results();
    if (results.leading() == nullptr) continue;
    claim.results = std::move(results);
    return true;
  }
  claim.experiment.hash = own;
  return false;
}

std::string claim_command(const ClaimsOptions& options, const MeasuredClaim& claim) {
  return fmt::format("ordeal claims run {}{}", claim.experiment.name,
                     options.folder.empty() ? "" : " --folder " + report::shell_word(options.folder));
}

Result<std::vector<ChosenExperiment>> choose_claims(const ClaimFolder& folder, const ClaimsOptions& options) {
  std::set<const MeasuredClaim*> wanted;
  for (const std::string& name : options.names) {
    const auto found =
        std::find_if(folder.claims.begin(), folder.claims.end(),
                     [&](const MeasuredClaim& claim) { return claim.experiment.name == name; });
    if (found == folder.claims.end()) {
      return invalid_argument(fmt::format(
          "There is no claim '{}'. `ordeal claims` lists them. For a file, use `ordeal experiment FILE`.",
          name));
    }
    wanted.insert(&*found);
  }
  if (!options.episode.empty()) {
    const experiments::Episode* episode = folder.find_episode(options.episode);
    if (episode == nullptr)
      return invalid_argument(
          fmt::format("There is no episode '{}'. `ordeal claims` lists them.", options.episode));
    const std::vector<const MeasuredClaim*> claims = claims_of(*episode, folder.claims);
    if (claims.empty())
      return invalid_argument(
          fmt::format("{} has no claim. {}", episode->id, untested_words(*episode, folder.claims)));
    wanted.insert(claims.begin(), claims.end());
  }
  std::vector<ChosenExperiment> chosen;
  for (const MeasuredClaim& claim : folder.claims) {
    if (options.all || wanted.contains(&claim))
      chosen.push_back({&claim.experiment,
                        claim_command(options, claim),
                        {folder.path / (claim.experiment.name + ".yaml")}});
  }
  if (chosen.empty())
    return invalid_argument("Name a claim, or give --episode or --all. `ordeal claims` lists the claims.");
  return chosen;
}

Status write_in_new_folder(const std::filesystem::path& file, const std::string& content) {
  std::error_code error;  // Ignored: writing the file says why.
  std::filesystem::create_directories(file.parent_path(), error);
  return os::replace_file(file, content, os::Durable::kNo);
}

Status write_markdown(const ClaimFolder& folder, const std::filesystem::path& file) {
  const std::filesystem::path plots = std::filesystem::path(file).replace_extension();
  for (const MeasuredClaim& claim : folder.claims) {
    const std::string svg = checks_plot(claim.experiment, claim.results);
    if (svg.empty()) continue;
    if (Status written = write_in_new_folder(plots / (claim.experiment.name + ".svg"), svg + "\n");
        !written.ok())
      return written;
  }
  return write_in_new_folder(file, render_claims_markdown(folder.series, folder.claims,
                                                          os::percent_encode(plots.filename().string())));
}

Status write_claim_pages(const ClaimFolder& folder, const ClaimsOptions& options, const std::string& store) {
  for (const MeasuredClaim& claim : folder.claims) {
    if (claim.results.leading() == nullptr) continue;
    const std::string html =
        render_experiment_page(claim.experiment, claim.results, claim_command(options, claim));
    Status written = experiments::ResultFolder(store, claim.experiment).write_results(claim.results, html);
    if (!written.ok()) return written;
  }
  const std::filesystem::path index =
      std::filesystem::path(store) / experiments::kExperimentsFolder / "index.html";
  Status written = write_in_new_folder(index, render_claims_index(folder.series, folder.claims));
  if (written.ok()) fmt::print("index: {}\n", printable(index.string()));
  return written.ok() && !options.markdown.empty() ? write_markdown(folder, options.markdown) : written;
}

}  // namespace

int list_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options) {
  Result<ClaimFolder> folder = read_claims(claims);
  if (!folder.ok()) return experiment_failed(folder.error());
  read_all_results(*folder, options.store);
  std::string text = folder->series.about + "\n\n";
  for (const experiments::Episode& episode : folder->series.episodes) {
    text += fmt::format("{}  {}\n", episode.id, episode.topic);
    for (const MeasuredClaim* claim : claims_of(episode, folder->claims)) {
      text += fmt::format("    {}: {}\n        {}\n", claim->experiment.name, status_words(claim->results),
                          claim->experiment.statement);
    }
    const std::string untested = untested_words(episode, folder->claims);
    if (!untested.empty()) text += fmt::format("    ({})\n", untested);
  }
  fmt::print("{}\nTo test one, run `ordeal claims run NAME`.\n", printable(text));
  return kExitValid;
}

int run_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options) {
  const Result<ClaimFolder> folder = read_claims(claims);
  if (!folder.ok()) return experiment_failed(folder.error());
  const Result<std::vector<ChosenExperiment>> chosen = choose_claims(*folder, claims);
  return chosen.ok() ? run_experiments(*chosen, options) : experiment_failed(chosen.error());
}

int report_claims_command(const ClaimsOptions& claims, const ExperimentOptions& options) {
  if (!claims.markdown.empty() && std::filesystem::path(claims.markdown).extension() != ".md")
    return experiment_failed(invalid_argument("--markdown needs a file name that ends in .md"));
  Result<ClaimFolder> folder = read_claims(claims);
  if (!folder.ok()) return experiment_failed(folder.error());
  read_all_results(*folder, options.store);
  for (MeasuredClaim& claim : folder->claims) {
    if (claims.other_builds && claim.results.leading() == nullptr && adopt_other_build(claim, options.store))
      fmt::print("{}: measured by another build of Ordeal\n", claim.experiment.name);
  }
  const auto measured = [](const MeasuredClaim& claim) { return claim.results.leading() != nullptr; };
  // A mistyped --store must not replace a page of results with an empty one.
  if (std::none_of(folder->claims.begin(), folder->claims.end(), measured)) {
    return experiment_failed(invalid_argument(fmt::format(
        "The store {} has no results of these claims. Run `ordeal claims run --all --env sim` first.",
        options.store)));
  }
  const Status written = write_claim_pages(*folder, claims, options.store);
  return written.ok() ? kExitValid : experiment_failed(written.error());
}

}  // namespace ordeal::cli
