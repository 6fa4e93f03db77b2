#include "tools/experiments/runner/claim_folder.h"

#include "os/files.h"
#include "os/percent.h"
#include "tools/experiments/pages/claims_markdown.h"
#include "tools/experiments/pages/experiment_page.h"
#include "tools/experiments/pages/plots.h"
#include "tools/experiments/result_json.h"
#include "tools/experiments/runner/result_folder.h"

#include <fmt/format.h>

namespace ordeal::experiments {
namespace {

Status add_claim(const std::filesystem::path& file, ClaimFolder& folder) {
  Result<Experiment> experiment = load_experiment({file});
  if (!experiment.ok()) return experiment.error();
  if (!experiment->claim || experiment->name != file.stem()) {
    return invalid_argument(fmt::format("{}:1: a file in this folder needs a 'claim', and the name '{}'",
                                        file.string(), file.stem().string()));
  }
  for (const auto& [key, ids] : {std::pair("episodes", experiment->claim->episodes),
                                 std::pair("related", experiment->claim->related)}) {
    for (const std::string& id : ids) {
      if (folder.find_episode(id) != nullptr) continue;
      const auto tree = read_tree(experiment->text, file);
      return invalid_argument(fmt::format("{}: series/episodes.yaml has no episode '{}'",
                                          tree->find("claim")->find(key)->place(), id));
    }
  }
  MeasuredClaim claim{*std::move(experiment), {}};
  if (claim.experiment.claim->has_rival) {
    Result<Experiment> rival = load_experiment({.path = file, .rival = true});
    if (!rival.ok()) return rival.error();
    claim.rival.push_back({*std::move(rival), {}, {}, claim.experiment.name});
  }
  folder.claims.push_back(std::move(claim));
  return {};
}

std::filesystem::path published_file(const ClaimFolder& folder, const MeasuredClaim& claim) {
  return folder.path / "published" / (claim.experiment.name + ".json");
}

Status write_in_new_folder(const std::filesystem::path& file, const std::string& content) {
  std::error_code error;  // Ignored: writing the file says why.
  std::filesystem::create_directories(file.parent_path(), error);
  return os::replace_file(file, content, os::Durable::kNo);
}

Status write_curves(const MeasuredClaim& claim, const std::filesystem::path& pages) {
  const std::string svg = curves_plot(claim.experiment, claim.shown());
  if (svg.empty()) return {};
  return write_in_new_folder(pages / (claim.experiment.name + ".curve.svg"), svg + "\n");
}

}  // namespace

std::vector<MeasuredClaim*> ClaimFolder::claims_and_rivals() {
  std::vector<MeasuredClaim*> all;
  for (MeasuredClaim& claim : claims) {
    all.push_back(&claim);
    for (MeasuredClaim& rival : claim.rival) all.push_back(&rival);
  }
  return all;
}

Result<ClaimFolder> read_claims(const std::filesystem::path& path) {
  const std::string episodes = path / "series" / "episodes.yaml";
  const Result<std::string> text = os::read_file(episodes);
  if (!text.ok()) return text.error();
  Result<Series> series = parse_series(*text, episodes);
  if (!series.ok()) return series.error();
  ClaimFolder folder{*std::move(series), {}, path};
  for (const std::filesystem::path& file : os::list_folder(path)) {
    if (file.extension() != ".yaml") continue;
    if (Status added = add_claim(file, folder); !added.ok()) return added.error();
  }
  return folder;
}

void read_all_results(ClaimFolder& folder, const std::string& store) {
  for (MeasuredClaim* claim : folder.claims_and_rivals())
    claim->results = ResultFolder(store, claim->experiment).read_results();
}

Status read_published(ClaimFolder& folder) {
  for (MeasuredClaim* each : folder.claims_and_rivals()) {
    MeasuredClaim& claim = *each;
    const std::filesystem::path file = published_file(folder, claim);
    if (std::error_code error; !std::filesystem::exists(file, error)) continue;
    const Result<std::string> text = os::read_file(file);
    Result<Results> results = text.ok() ? parse_published(*text, claim.experiment) : text.error();
    if (!results.ok()) {
      return invalid_argument(
          fmt::format("{}: {}. Restore or delete it.", file.string(), results.error().message));
    }
    claim.published = *std::move(results);
  }
  return {};
}

Result<std::size_t> publish_results(ClaimFolder& folder) {
  std::size_t count = 0;
  for (MeasuredClaim* each : folder.claims_and_rivals()) {
    MeasuredClaim& claim = *each;
    std::vector<Judgement>& published = claim.published.environments;
    bool changed = false;
    for (const Judgement& own : claim.results.environments) {
      if (own.rounds < claim.experiment.rounds_in(own.environment) || own.answer == Answer::kVoid) continue;
      std::erase_if(published, [&](const Judgement& old) { return old.environment == own.environment; });
      published.insert(own.environment == kSimulator ? published.begin() : published.end(), own);
      changed = true;
    }
    if (!changed) continue;
    const Status written = write_in_new_folder(published_file(folder, claim),
                                               print_published(claim.experiment, claim.published));
    if (!written.ok()) return written.error();
    ++count;
  }
  return count;
}

Status write_markdown(const ClaimFolder& folder, const std::filesystem::path& file) {
  const std::filesystem::path pages = std::filesystem::path(file).replace_extension();
  const std::string index = "../" + os::percent_encode(file.filename().string());
  for (const MeasuredClaim& claim : folder.claims) {
    const std::string& name = claim.experiment.name;
    Status written = write_in_new_folder(pages / (name + ".md"), render_claim_markdown(claim, index));
    const std::string svg = checks_plot(claim.experiment, claim.shown());
    if (written.ok() && !svg.empty()) written = write_in_new_folder(pages / (name + ".svg"), svg + "\n");
    if (written.ok()) written = write_curves(claim, pages);
    if (written.ok() && !claim.rival.empty()) written = write_curves(claim.rival.front(), pages);
    if (!written.ok()) return written;
  }
  for (const Episode& episode : folder.series.episodes) {
    if (!has_page(episode, folder.claims)) continue;
    Status written = write_in_new_folder(pages / (slug_of(episode) + ".md"),
                                         render_episode_markdown(episode, folder.claims, index));
    if (!written.ok()) return written;
  }
  return write_in_new_folder(file, render_claims_markdown(folder.series, folder.claims,
                                                          os::percent_encode(pages.filename().string())));
}

Result<std::filesystem::path> write_claim_pages(
    const ClaimFolder& folder, const std::string& store, const std::string& index_name,
    const std::function<std::string(const MeasuredClaim&)>& command_of) {
  const std::filesystem::path root = std::filesystem::path(store) / kExperimentsFolder;
  for (const MeasuredClaim& claim : folder.claims) {
    if (claim.shown().leading() == nullptr) continue;
    const std::string html =
        render_experiment_page(claim.experiment, claim.shown(), command_of(claim), &claim);
    const Status written = claim.is_own()
                               ? ResultFolder(store, claim.experiment).write_results(claim.results, html)
                               : write_in_new_folder(root / page_of(claim), html);
    if (!written.ok()) return written.error();
  }
  const Status written =
      write_in_new_folder(root / index_name, render_claims_index(folder.series, folder.claims));
  if (!written.ok()) return written.error();
  return root / index_name;
}

}  // namespace ordeal::experiments
