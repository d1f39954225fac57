# Completes the commands of Vantage in bash and zsh. Load it with: source <(vantage completion)

# Prints the words that may follow a command, one of its options, or a number of its arguments.
# For 'alias WORD', it prints the command that the word stands for.
_vantage_words() {
  case $1 in
    # TABLE
    *) return 1 ;;
  esac
}

_vantage() {
  local command=vantage option='' prefix='' url='' arguments=0 previous=''
  local index word words current=${COMP_WORDS[COMP_CWORD]}
  for ((index = 1; index < COMP_CWORD; index++)); do
    word=${COMP_WORDS[index]}
    if [[ $word == : ]]; then # Bash splits words at colons and equals signs.
      index=$((index + 1))
    elif [[ $option != '' ]]; then
      [[ $word == '=' ]] || option=''
    elif [[ "$command $word" == 'vantage help' ]]; then
      continue
    elif [[ $command == vantage ]] && words=$(_vantage_words "alias $word"); then
      command+=${words% }
    elif _vantage_words "$command $word" >/dev/null; then
      if [[ $word == -* ]]; then option=$word; else command+=" $word"; fi
    elif [[ $word != -* ]]; then
      arguments=$((arguments + 1)) previous=$word
    fi
  done
  [[ $current == '=' ]] && current=''
  if [[ $current == --*=* ]]; then # Zsh does not split words at equals signs.
    option=${current%%=*} prefix=${current%%=*}= current=${current#*=}
  fi
  if [[ $current == *,* ]]; then
    prefix+=${current%,*}, current=${current##*,}
  fi
  [[ $COMP_LINE == *' --url'* ]] && url=${COMP_LINE#* --url?}

  if [[ $option != '' ]]; then
    words=$(_vantage_words "$command $option")
  elif [[ $current == -* ]]; then
    words=$(_vantage_words "$command")
  else
    [[ ${COMP_WORDS[1]} == help ]] && arguments=none # Only the names of commands follow 'help'.
    words=$(_vantage_words "$command #$arguments" || _vantage_words "$command" | sed 's/ -[^ ]*//g')
  fi
  if [[ $words == ' @'* ]]; then
    words=${words/previous/$previous}
    words=$("${COMP_WORDS[0]/#\~/$HOME}" completion --names "${words//[ @]/}" ${url:+"--url=${url%% *}"} 2>/dev/null)
  fi
  # shellcheck disable=SC2207 # zsh has no mapfile, and the words have no spaces.
  COMPREPLY=($(compgen -P "$prefix" -W "$words" -- "$current"))
}

if [ -n "${ZSH_VERSION:-}" ]; then
  autoload -U +X compinit bashcompinit && compinit && bashcompinit
fi
complete -o default -F _vantage vantage
