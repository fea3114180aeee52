namespace Orchestrator.Shared.Validation;

/// <summary>The address that a log is sent to, such as <c>udp://10.0.0.5:514</c> or <c>unixgram:///dev/log</c>.</summary>
/// <param name="Scheme"><c>udp</c>, <c>tcp</c>, <c>tcp+tls</c>, <c>tls</c>, <c>unix</c> or <c>unixgram</c>.</param>
/// <param name="Host">A name or an address; empty for a unix socket.</param>
/// <param name="Port">0 for a unix socket.</param>
/// <param name="Path">The path of the unix socket; otherwise empty.</param>
public sealed record LogAddress(string Scheme, string Host, int Port, string Path)
{
    /// <summary>The scheme of an encrypted connection to a syslog server.</summary>
    public const string Tls = "tcp+tls";

    /// <summary>The scheme of an encrypted connection to Fluentd.</summary>
    public const string FluentdTls = "tls";

    private const int SyslogPort = 514;
    private const int FluentdPort = 24224;

    /// <summary>The longest path of a unix socket (unix(7)).</summary>
    private const int MaxPathBytes = 107;

    public override string ToString() =>
        Path.Length > 0 ? $"{Scheme}://{Path}" : $"{Scheme}://{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}";

    /// <summary>Parses the value of <c>syslog-address</c>. The default port is 514.</summary>
    public static LogAddress? Syslog(string text, out string problem)
    {
        problem = $"syslog-address '{text}' is not valid: use udp://HOST:PORT, tcp://HOST:PORT, tcp+tls://HOST:PORT, unix:///PATH or unixgram:///PATH";
        if (!Uri.TryCreate(text, UriKind.Absolute, out var uri))
            return null;
        switch (uri.Scheme)
        {
            case "udp" or "tcp" or Tls when uri.Host.Length > 0:
                return new LogAddress(uri.Scheme, uri.DnsSafeHost, uri.Port > 0 ? uri.Port : SyslogPort, "");
            case "unix" or "unixgram" when uri is { Host: "", AbsolutePath: ['/', _, ..] }:
                var path = Uri.UnescapeDataString(uri.AbsolutePath);
                problem = $"syslog-address '{text}' names a socket whose path is longer than {MaxPathBytes} bytes";
                return System.Text.Encoding.UTF8.GetByteCount(path) > MaxPathBytes ? null : new LogAddress(uri.Scheme, "", 0, path);
            default:
                return null;
        }
    }

    /// <summary>Parses the value of <c>gelf-address</c>, which needs a port.</summary>
    public static LogAddress? Gelf(string text, out string problem)
    {
        problem = text.Length == 0
            ? "gelf-address is a required parameter"
            : $"gelf-address '{text}' is not valid: use udp://HOST:PORT or tcp://HOST:PORT";
        return Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri is { Scheme: "udp" or "tcp", Host.Length: > 0, Port: > 0 }
            ? new LogAddress(uri.Scheme, uri.DnsSafeHost, uri.Port, "")
            : null;
    }

    /// <summary>Parses the value of <c>fluentd-address</c>: a host, a port or both, also with a scheme, or a unix socket.</summary>
    public static LogAddress? Fluentd(string text, out string problem)
    {
        var parts = text.Split("://", 2);
        var (scheme, rest) = parts is [var given, var behind] ? (given, behind) : ("tcp", text);
        problem = $"invalid fluentd-address ({text}): ";
        if (scheme == "unix")
        {
            problem += rest.Trim('/').Length == 0
                ? "path is empty"
                : $"the path of a socket has at most {MaxPathBytes} bytes and begins with /";
            return rest is ['/', _, ..] && rest.Trim('/').Length > 0 && System.Text.Encoding.UTF8.GetByteCount(rest) <= MaxPathBytes
                ? new LogAddress(scheme, "", 0, rest)
                : null;
        }

        problem += scheme is not ("tcp" or FluentdTls) ? $"unsupported scheme: '{scheme}': use tcp, tls or unix"
            : rest.Contains('/') ? "should not contain a path element"
            : "use HOST:PORT, tcp://HOST:PORT, tls://HOST:PORT or unix:///PATH";
        if (scheme is not ("tcp" or FluentdTls) || rest.AsSpan().ContainsAny("/?#@"))
            return null;
        var authority = rest.Length == 0 || rest[0] == ':' ? "127.0.0.1" + rest : rest;
        return Uri.TryCreate($"tcp://{authority}", UriKind.Absolute, out var uri) && uri.Host.Length > 0
            ? new LogAddress(scheme, uri.DnsSafeHost, uri.Port >= 0 ? uri.Port : FluentdPort, "")
            : null;
    }
}
