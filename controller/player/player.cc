#include "controller/player/player.h"

#include "controller/report/pack.h"

#include <fmt/format.h>

namespace ordeal::player {

std::string render_player(Recording recording, const Caption& caption) {
  namespace assets = report::assets;
  constexpr std::size_t kPackedBytesMax = 4'800'000;
  constexpr std::size_t kViolationBytesMax = 2000;
  constexpr int kShrinksMax = 10;
  std::string notes;
  for (const std::string& note : caption.notes) notes += (notes.empty() ? "" : ",") + json_text(note);
  std::string folded;
  for (const auto& [title, text] : caption.folded)
    folded += fmt::format("{}[{},{}]", folded.empty() ? "" : ",", json_text(title), json_text(text));
  const auto pack = [&] {
    return report::pack(
        fmt::format(R"({{"violation":{},"verdict":{},"notes":[{}],"folded":[{}],"branching":{},{}}})",
                    json_text(caption.violation, kViolationBytesMax), json_text(caption.verdict), notes,
                    folded, caption.branching.empty() ? "null" : caption.branching, recording.print()));
  };
  std::string packed = pack();
  for (int i = 0; i < kShrinksMax && packed.size() > kPackedBytesMax; ++i) {
    recording.shrink();
    packed = pack();
  }
  return report::render_page(
      {.title = "player: " + caption.name,
       .heading = caption.name,
       .summary = report::Html::trusted(std::string(assets::player_html.text)),
       .extra_styles = {&assets::player_css},
       .scripts = {&assets::page_js, &assets::player_model_js, &assets::player_words_js,
                   &assets::player_evidence_js, &assets::player_scene_js, &assets::player_branches_js,
                   &assets::player_js},
       .data = fmt::format(R"("{}")", packed),
       .has_server = !caption.branching.empty()});
}

}  // namespace ordeal::player
