# Completion of musterctl for bash. The program itself says which commands and
# flags it has; where nothing is offered, bash offers files.
_musterctl() {
  local known at=musterctl word kind rest offers=''
  local typed=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]}
  # Bash makes three words of --output=json.
  [[ $before != = ]] || before=${COMP_WORDS[COMP_CWORD - 2]}
  [[ $typed != = ]] || typed=''
  known=$("${COMP_WORDS[0]}" --list-interfaces 2>/dev/null)$'\n'
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [[ $known != *"command $at $word"$'\n'* ]] || at+=" $word"
  done
  while read -r kind rest; do
    case "$kind ${rest% *}" in
      "command $at") [[ $before == -* ]] || offers+=" ${rest##* }" ;;
      "flag musterctl") [[ $typed != -* || $at != musterctl ]] || offers+=" ${rest##* }" ;;
      "flag $at" | "flag ${at% *}") [[ $typed != -* ]] || offers+=" ${rest##* }" ;;
    esac
  done <<<"$known"
  case $before in
    --output) offers='table json yaml' ;;
    api) [[ $typed == -* || $COMP_CWORD != 2 ]] || offers='GET POST PUT PATCH DELETE' ;;
    --enabled) offers='true false' ;;
    --policy) offers='abort skip overwrite' ;;
    --type) offers='text json yaml xml toml properties html' ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$offers" -- "$typed")
}
complete -o default -F _musterctl musterctl
