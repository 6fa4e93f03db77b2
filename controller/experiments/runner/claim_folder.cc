#include "controller/experiments/runner/claim_folder.h"

#include "controller/experiments/runner/result_folder.h"
#include "controller/report/experiments/experiment_page.h"
#include "controller/report/experiments/plots.h"
#include "os/files.h"
#include "os/percent.h"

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
  for (const std::string& id : experiment->claim->episodes) {
    if (folder.find_episode(id) != nullptr) continue;
    const auto tree = read_tree(experiment->text, file);
    return invalid_argument(fmt::format("{}: series/episodes.yaml has no episode '{}'",
                                        tree->find("claim")->find("episodes")->place(), id));
  }
  folder.claims.push_back({*std::move(experiment), {}});
  return {};
}

Status write_in_new_folder(const std::filesystem::path& file, const std::string& content) {
  std::error_code error;  // Ignored: writing the file says why.
  std::filesystem::create_directories(file.parent_path(), error);
  return os::replace_file(file, content, os::Durable::kNo);
}

}  // namespace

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
  for (MeasuredClaim& claim : folder.claims)
    claim.results = ResultFolder(store, claim.experiment).read_results();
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

Result<std::filesystem::path> write_claim_pages(
    const ClaimFolder& folder, const std::string& store,
    const std::function<std::string(const MeasuredClaim&)>& command_of) {
  for (const MeasuredClaim& claim : folder.claims) {
    if (claim.results.leading() == nullptr) continue;
    const std::string html = render_experiment_page(claim.experiment, claim.results, command_of(claim));
    const Status written = ResultFolder(store, claim.experiment).write_results(claim.results, html);
    if (!written.ok()) return written.error();
  }
  std::filesystem::path index = std::filesystem::path(store) / kExperimentsFolder / "index.html";
  const Status written = write_in_new_folder(index, render_claims_index(folder.series, folder.claims));
  if (!written.ok()) return written.error();
  return index;
}

}  // namespace ordeal::experiments
