using System.Globalization;

namespace Orchestrator.Cli.Client;

/// <summary>The address of a daemon on a host that ssh connects to: <c>ssh://[USER@]HOST[:PORT][/PATH-OF-THE-SOCKET]</c>.</summary>
/// <param name="Socket">Null: the default socket of the remote host's client.</param>
internal sealed record SshAddress(string Url, string Host, int? Port, string? User, string? Socket)
{
    internal const string Scheme = "ssh://";

    /// <summary>Null: not such an address. Passwords are refused, because every process of this host could read them.</summary>
    internal static SshAddress? Parse(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme != "ssh" || url.Host.Length == 0 || url.UserInfo.Contains(':')
            || url.Query.Length + url.Fragment.Length > 0)
            return null;
        var path = Uri.UnescapeDataString(url.AbsolutePath).TrimEnd('/');
        // Uri writes the host in lower case, and the aliases in ssh's configuration are case-sensitive.
        var written = text.IndexOf(url.Host, Math.Max(text.IndexOf('@') + 1, text.IndexOf(':')), StringComparison.OrdinalIgnoreCase);
        var host = written < 0 ? url.Host : text.Substring(written, url.Host.Length);
        return new SshAddress(
            text, host.Trim('[', ']'), url.Port > 0 ? url.Port : null,
            url.UserInfo.Length > 0 ? Uri.UnescapeDataString(url.UserInfo) : null, path.Length > 0 ? path : null);
    }

    /// <summary>Options of ssh_config(5), each <c>KEY=VALUE</c>.</summary>
    internal IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The prefix of the remote client's command if the user must become root first: <c>sudo -n </c>.</summary>
    internal string Sudo { get; init; } = "";

    /// <summary>The remote client does not print its errors: the caller expects the daemon to be away at times.</summary>
    internal bool IsQuiet { get; init; }

    /// <summary>The arguments of ssh before the command.</summary>
    internal IReadOnlyList<string> Login =>
    [
        .. Options.SelectMany(o => (string[])["-o", o]),
        "-o", "ConnectTimeout=30", "-T",
        .. User is null ? (string[])[] : ["-l", User],
        .. Port is null ? (string[])[] : ["-p", Port.Value.ToString(CultureInfo.InvariantCulture)],
        "--", Host,
    ];

    /// <summary>
    /// The arguments of ssh. The other host runs its own client, which passes our bytes to its daemon: orch's, or docker's on a host
    /// without orch.
    /// </summary>
    internal IReadOnlyList<string> Arguments
    {
        get
        {
            var host = Socket is null ? "" : $" -H '{("unix://" + Socket).Replace("'", "'\\''", StringComparison.Ordinal)}'";
            var quiet = IsQuiet ? " 2>/dev/null" : "";
            return [.. Login, $"if command -v orch >/dev/null 2>&1; then exec {Sudo}orch{host} system dial-stdio; else exec {Sudo}docker{host} system dial-stdio; fi{quiet}"];
        }
    }
}
