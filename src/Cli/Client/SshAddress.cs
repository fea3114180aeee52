using System.Globalization;

namespace Orchestrator.Cli.Client;

/// <summary>The address of a daemon on a host that ssh connects to: <c>ssh://[USER@]HOST[:PORT][/PATH-OF-THE-SOCKET]</c>.</summary>
/// <param name="Socket">Null: the default socket of the remote host's client.</param>
internal sealed record SshAddress(string Url, string Host, int? Port, string? User, string? Socket)
{
    internal const string Scheme = "ssh://";

    /// <summary>The option for a login that has an alternative, so that a dead server does not hold up the command for long.</summary>
    internal const string ShortTimeout = "ConnectTimeout=10";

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

    /// <summary>The address without its scheme, for messages.</summary>
    internal string Name => Url[Scheme.Length..];

    /// <summary>Options of ssh_config(5), each <c>KEY=VALUE</c>.</summary>
    internal IReadOnlyList<string> Options { get; init; } = [];

    /// <summary>The arguments of ssh before the command. ssh takes the first value of each option.</summary>
    internal IReadOnlyList<string> Login =>
    [
        .. Options.SelectMany(o => (string[])["-o", o]),
        "-o", "ConnectTimeout=30", "-o", "ServerAliveInterval=20", "-T",
        .. User is null ? (string[])[] : ["-l", User],
        .. Port is null ? (string[])[] : ["-p", Port.Value.ToString(CultureInfo.InvariantCulture)],
        "--", Host,
    ];

    /// <summary>Writes <c>[USER@]HOST[:PORT]</c>.</summary>
    internal static string Format(string? user, string host, int? port) =>
        (user is null ? "" : Uri.EscapeDataString(user) + "@") + (host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)
        + (port is { } number ? string.Create(CultureInfo.InvariantCulture, $":{number}") : "");
}
