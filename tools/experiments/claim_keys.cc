#include "tools/experiments/claim_keys.h"

#include "common/quantity.h"
#include "common/yaml/fields.h"
#include "tools/experiments/tree_keys.h"

namespace ordeal::experiments {
namespace {

ClaimSource read_source(const Tree& tree, std::optional<Stance> stance) {
  allow_keys(tree, "source", {"statement", "heading"});
  if (tree.items.size() != 1) yaml::fail(tree, "write {statement: PLACE} or {heading: PLACE}");
  const bool is_heading = tree.find("heading") != nullptr;
  if (is_heading && stance.value_or(Stance::kNotInEpisode) != Stance::kNotInEpisode)
    yaml::fail(tree, "a heading cannot be confirmed or corrected. Write 'stance: not-in-episode'");
  return {text_of(tree.items.front()), is_heading};
}

}  // namespace

Claim read_claim(const Tree& tree) {
  allow_keys(tree, "claim",
             {"episodes", "related", "topic", "says", "question", "depends_on", "illustration", "form",
              "stance", "context", "theory", "expect", "finding", "piloted", "changed", "source"});
  Claim claim{names_of(required(tree, "episodes", "claim")), optional_text(tree, "context"),
              text_of(required(tree, "theory", "claim")), std::nullopt};
  if (const Tree* expect = tree.find("expect"))
    claim.expect = static_cast<Answer>(choice_of(*expect, {"supported", "refuted", "depends"}));
  if (const Tree* form = tree.find("form"))
    claim.form = static_cast<Form>(choice_of(*form, {"always", "can", "when"}));
  if (const Tree* stance = tree.find("stance"))
    claim.stance = static_cast<Stance>(choice_of(*stance, {"asserts", "warns-against", "not-in-episode"}));
  if (const Tree* related = tree.find("related")) claim.related = names_of(*related);
  if (const Tree* piloted = tree.find("piloted"))
    claim.piloted = yaml::value_or_fail(parse_boolean(text_of(*piloted)), *piloted, "piloted");
  if (const Tree* source = tree.find("source")) claim.source = read_source(*source, claim.stance);
  if (const Tree* flag = tree.find("illustration"))
    claim.is_illustration = yaml::value_or_fail(parse_boolean(text_of(*flag)), *flag, "illustration");
  claim.question = optional_text(tree, "question");
  claim.depends_on = optional_text(tree, "depends_on");
  claim.topic = optional_text(tree, "topic");
  claim.finding = optional_text(tree, "finding");
  claim.changed = optional_text(tree, "changed");
  if (!claim.finding.empty() && !claim.expect)
    yaml::fail(*tree.find("finding"), "a finding is written for one verdict. Name that verdict in 'expect'");
  if (claim.expect == Answer::kDepends && claim.form.value_or(Form::kWhen) != Form::kWhen)
    yaml::fail(*tree.find("expect"),
               "a claim of the form 'always' or 'can' never gets the verdict 'depends'");
  return claim;
}

}  // namespace ordeal::experiments
