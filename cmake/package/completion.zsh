#compdef ordeal
# Completion for zsh. The program says what fits: see tools/cli/completion.h.

local program=${(Q)words[1]} result=1
local -a lines fitting
lines=("${(@f)$("${program/#\~\//$HOME/}" __complete "${(@Q)words[2,CURRENT]}" 2>/dev/null)}")
# _describe takes WORD:DESCRIPTION.
fitting=("${(@)${(@)lines[2,-1]//:/\\:}/$'\t'/:}")
_describe ordeal fitting && result=0
if [[ $lines[1] == files ]]; then
  compset -P 1 '--*='
  _files && result=0
fi
return result
