/**
 * Completion scripts. At each Tab the shell runs the program, which prints one suggestion a line. `:files`
 * and `:directories` ask the shell to list files or directories itself. The typed line goes through the
 * environment, because other users can read arguments.
 */
const bash = `# Tab completion of etcdscope for bash. To load it: source <(etcdscope completion bash)
_etcdscope() {
  local program=\${1/#\\~/$HOME} answer
  type -P "$program" >/dev/null || program=etcdscope
  answer=$(ETCDSCOPE_TYPED_LINE=\${COMP_LINE:0:COMP_POINT} ETCDSCOPE_TYPED_WORD=$2 \\
    "$program" completion bash 2>/dev/null </dev/null)
  COMPREPLY=()
  case $answer in
    :files) compopt -o default ;;
    :directories)
      compopt -o filenames
      IFS=$'\\n' read -r -d '' -a COMPREPLY < <(compgen -d -- "$2")
      ;;
    *) IFS=$'\\n' read -r -d '' -a COMPREPLY <<<"$answer" ;;
  esac
  return 0
}
complete -F _etcdscope etcdscope
`;

const zsh = `#compdef etcdscope
# Tab completion of etcdscope for zsh. To load it after compinit: source <(etcdscope completion zsh)
_etcdscope() {
  local program=\${~words[1]} line value meaning
  local -a values
  (( $+commands[$program] )) || [[ -x $program ]] || program=etcdscope
  for line in "\${(@f)$(ETCDSCOPE_TYPED_LINE="\${(j: :)words[1,CURRENT-1]} $PREFIX" \\
    "$program" completion zsh 2>/dev/null </dev/null)}"; do
    case $line in
      '') ;;
      :files) compset -P '-*='; _files; return ;;
      :directories) compset -P '-*='; _files -/; return ;;
      *)
        value=\${line%%$'\\t'*}
        meaning=\${line#"$value"}
        values+=("\${value//:/\\\\:}\${meaning/$'\\t'/:}")
        ;;
    esac
  done
  _describe value values
}
if [[ $funcstack[1] == _etcdscope ]]; then
  _etcdscope "$@"
else
  compdef _etcdscope etcdscope
fi
`;

const fish = `# Tab completion of etcdscope for fish. To load it: etcdscope completion fish | source
function __etcdscope_complete
    set -l program (commandline -opc)[1]
    set program (string replace -r '^~' $HOME -- $program)
    type -q $program; or set program etcdscope
    set -l typed (commandline -ct)
    set -lx ETCDSCOPE_TYPED_LINE (commandline -cp)
    set -l answer ($program completion fish 2>/dev/null </dev/null)
    set -l flag (string match -r -- '^-[^=]*=' $typed)
    set -l value (string replace -r -- '^-[^=]*=' '' $typed)
    switch "$answer[1]"
        case :files
            printf "$flag%s\\n" (__fish_complete_path $value)
        case :directories
            printf "$flag%s\\n" (__fish_complete_directories $value)
        case '*'
            string join \\n -- $answer
    end
end
complete -c etcdscope -f -a '(__etcdscope_complete)'
`;

export const completionScripts = { bash, zsh, fish } as const;

export type Shell = keyof typeof completionScripts;
