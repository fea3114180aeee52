namespace Orchestrator.Cli.Client.Ssh;

/// <summary>
/// The commands that ssh runs on a server. The user's login shell reads them, which may be fish or csh. So each is <c>sh -c</c> with a
/// script of one line, without single quotes and backslashes.
/// </summary>
internal static class RemoteCommands
{
    /// <summary>The lines with which the server asks for the password of sudo, and says that it is right.</summary>
    internal const string PasswordWanted = "orch:password-wanted", PasswordAccepted = "orch:password-accepted";

    /// <summary>The client's line before the password. The server skips whatever the client has sent earlier.</summary>
    internal const string PasswordFollows = "orch:password-follows";

    /// <summary>
    /// Runs the script's arguments as root. A password is verified first, because after a wrong one sudo would take the command's input
    /// for further attempts. With -k, sudo always reads the password.
    /// </summary>
    private const string AsRoot = $$"""
        [ "$(id -u)" = 0 ] && exec "$@";
        why=$(LC_ALL=C sudo -n true 2>&1) && exec sudo -n "$@";
        case $why in *" is required"*) ;; *) echo "$(id -un) needs sudo here, which fails: $why"; exit 1 ;; esac;
        for attempt in 1 2 3; do
        echo {{PasswordWanted}};
        until [ "$line" = {{PasswordFollows}} ]; do read -r line || exit 1; done;
        line=; IFS= read -r password;
        why=$(printf %s "$password" | sudo -S -k -p "" -v 2>&1) && echo {{PasswordAccepted}} && exec sudo -S -k -p "" "$@";
        done;
        echo "$why"; exit 1
        """;

    /// <summary>
    /// The server's own client passes the bytes to its daemon: orch's, or docker's on a host without orch. It gets an absolute path,
    /// because sudo's path may lack /usr/local/bin.
    /// </summary>
    private const string Dial = $$"""
        PATH=$PATH:/usr/local/bin;
        program=$(command -v orch || command -v docker) || { echo "neither orch nor docker is installed there"; exit 127; };
        socket=${1:-{{EngineAddress.DefaultPath}}};
        set -- "$program" ${1:+-H "unix://$1"} system dial-stdio;
        if [ -w "$socket" ] || [ ! -S "$socket" ]; then exec "$@"; fi;
        {{AsRoot}}
        """;

    /// <summary>See <see cref="RootShell"/>. The end of the loop removes an upload that was not used.</summary>
    private const string Loop = """
        export PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin" SSH_CONNECTION="$1" ORCH_UPLOAD="$(mktemp -u /var/tmp/orch-upload.XXXXXXXX)";
        trap "rm -rf $ORCH_UPLOAD" EXIT;
        echo "$0";
        while read -r size command; do
        head -c "$size" | { sh -c "$command"; code=$?; cat >/dev/null; echo "$0$code"; };
        done
        """;

    /// <param name="socket">Null: the default of the server's client.</param>
    internal static string DialDaemon(string? socket) => $"sh -c {Quote(Dial)} sh{(socket is null ? "" : $" {Quote(socket)}")}";

    /// <summary>
    /// Runs commands as root, one after the other. For each it reads a line with the size of its input and the command, and then that
    /// input. It prints the command's output, the marker, and a line with the exit code. It begins with the marker and an empty line.
    /// </summary>
    internal static string RootShell(string marker) =>
        $"sh -c {Quote($"set -- sh -c \"$1\" {marker} \"$SSH_CONNECTION\"; {AsRoot}")} sh {Quote(Loop)}";

    private static string Quote(string text) => $"'{text.ReplaceLineEndings(" ").Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
