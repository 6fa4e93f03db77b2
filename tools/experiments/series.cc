#include "tools/experiments/series.h"

#include "tools/experiments/tree.h"

#include <algorithm>

namespace ordeal::experiments {

Result<Series> parse_series(std::string_view text, const std::string& file) {
  const Result<Tree> root = read_tree(text, file);
  if (!root.ok()) return root.error();
  const Tree* about = root->find("about");
  const Tree* episodes = root->find("episodes");
  if (about == nullptr || episodes == nullptr || episodes->kind != Tree::Kind::kMap)
    return invalid_argument(root->place() + ": the file needs the text 'about' and the map 'episodes'");
  Series series{about->text, {}};
  if (const Tree* title = root->find("title")) series.title = title->text;
  series.numbering = root->at("numbering").text;
  for (const Tree& episode : episodes->items) {
    const auto is_known = [](const Tree& item) {
      return item.key == "topic" || item.key == "untested" || (item.key == "errata" && item.is_list()) ||
             (item.key == "examples" && item.is_map());
    };
    if (episode.find("topic") == nullptr || !std::ranges::all_of(episode.items, is_known))
      return invalid_argument(episode.place() +
                              ": an episode has a 'topic', and may have 'untested', a list of 'errata' "
                              "and a map of 'examples'");
    series.episodes.push_back({episode.key, episode.at("topic").text, episode.at("untested").text});
    for (const Tree& erratum : episode.at("errata").items)
      series.episodes.back().errata.push_back(erratum.text);
    for (const Tree& example : episode.at("examples").items)
      series.episodes.back().examples.emplace_back(example.key, example.text);
  }
  return series;
}

}  // namespace ordeal::experiments
