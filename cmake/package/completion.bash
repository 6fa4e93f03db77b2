# Completion for bash: what `ordeal --help` and `ordeal list` say is offered, so that it never falls behind the program.

_ordeal_words() { # the flags, or the commands, that a command's help names
  "$1" ${2:+"$2"} --help 2>/dev/null | case $3 in
    flags) sed -nE 's/^  ((-[a-zA-Z0-9],)?--[a-z-]+).*/\1/p' | tr ',' '\n' ;;
    commands) sed -nE '/^Subcommands:/,$s/^  ([a-z]+) .*/\1/p' ;;
  esac
}

_ordeal() {
  local program=${COMP_WORDS[0]} word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]} command=${COMP_WORDS[1]} words=
  [ "$COMP_CWORD" -gt 1 ] || command=
  case $before in
    --plan)
      local folder
      folder=$(dirname "$(readlink -f "$(type -P "$program")")")/../share/ordeal/plans
      words=$(find -L "$folder" -name '*.yaml' -printf '%P\n' 2>/dev/null | sed 's/\.yaml$//')
      ;;
    --plant) words="none $("$program" list bugs 2>/dev/null | sed -nE 's/^ *([A-Z]+[0-9]+) .*/\1/p')" ;;
    --model) words=$("$program" list models 2>/dev/null | sed -nE 's/^ *([a-z][a-z0-9-]*).*/\1/p') ;;
    --format) words=$("$program" list formats 2>/dev/null | sed -nE 's/^ *([a-z][a-z0-9-]*).*/\1/p') ;;
    --to) words=$("$program" list output-formats 2>/dev/null | sed -nE 's/^ *([a-z][a-z0-9-]*).*/\1/p') ;;
    list) words=$("$program" list --help 2>/dev/null | sed -n 's/^Topics: //p' | tr -d ',') ;;
    *)
      if [ -z "$command" ]; then
        words=$(_ordeal_words "$program" "" commands)
      elif [[ $word == -* ]]; then
        words=$(_ordeal_words "$program" "$command" flags)
      fi
      ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
}
complete -o default -F _ordeal ordeal
