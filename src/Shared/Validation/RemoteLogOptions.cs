using System.Globalization;

namespace Orchestrator.Shared.Validation;

/// <summary>Options of the log drivers that send lines elsewhere: syslog, gelf, journald and fluentd.</summary>
public static class RemoteLogOptions
{
    private const int Daemon = 3;
    private const int MaxFacility = 23;

    /// <summary>The names of syslog(3), indexed by number; 12 to 15 have no name.</summary>
    private static readonly string[] Facilities =
    [
        "kern", "user", "mail", "daemon", "auth", "syslog", "lpr", "news", "uucp", "cron", "authpriv", "ftp", "", "", "", "",
        "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7",
    ];

    private static readonly string[] OfCaches = ["cache-disabled", "cache-max-size", "cache-max-file", "cache-compress"];
    private static readonly string[] OfSyslog =
    [
        .. OfCaches, "syslog-address", "syslog-facility", "syslog-format", "syslog-tls-ca-cert", "syslog-tls-cert", "syslog-tls-key",
        "syslog-tls-skip-verify",
    ];
    private static readonly string[] OfGelf =
        [.. OfCaches, "gelf-address", "gelf-compression-type", "gelf-compression-level", "gelf-tcp-max-reconnect",
            "gelf-tcp-reconnect-delay"];

    /// <summary>Whether the driver sends lines elsewhere, besides the copy that it keeps on the host.</summary>
    public static bool IsRemote(string driver) => Known(driver) is not null;

    /// <summary>
    /// The driver's options other than those that describe a container; null for a driver that keeps its lines on the host.
    /// </summary>
    internal static string[]? Known(string driver) => driver switch
    {
        LogOptions.Syslog => OfSyslog,
        LogOptions.Gelf => OfGelf,
        LogOptions.Journald => OfCaches,
        LogOptions.Fluentd => [.. OfCaches, .. FluentdOptions.Names],
        _ => null,
    };

    /// <summary>The facility's number; null when the text is neither a known name nor a valid number.</summary>
    public static int? Facility(string text)
    {
        if (text.Length == 0)
            return Daemon;
        if (Array.IndexOf(Facilities, text) is >= 0 and var named)
            return named;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= MaxFacility
            ? number
            : null;
    }

    /// <summary>An error for the value of an option; null when it is valid.</summary>
    internal static string? Problem(string name, string value) => name switch
    {
        "syslog-address" => value.Length == 0 || LogAddress.Syslog(value, out var problem) is not null ? null : problem,
        "syslog-facility" => Facility(value) is null
            ? $"invalid syslog facility '{value}': use a name such as daemon or local0, or a number from 0 to {MaxFacility}"
            : null,
        "syslog-format" => value is "" or "rfc3164" or "rfc5424" or "rfc5424micro"
            ? null
            : $"invalid syslog format '{value}': use rfc3164, rfc5424 or rfc5424micro",
        "gelf-address" => LogAddress.Gelf(value, out var problem) is null ? problem : null,
        "gelf-compression-type" =>
            value is "gzip" or "zlib" or "none" ? null : $"gelf-compression-type '{value}' is unknown: use gzip, zlib or none",
        "gelf-compression-level" =>
            Number(value) is >= -1 and <= 9 ? null : $"gelf-compression-level '{value}' is not a number from -1 to 9",
        "gelf-tcp-max-reconnect" or "gelf-tcp-reconnect-delay" =>
            Number(value) >= 0 ? null : $"{name} '{value}' is not a whole number from 0",
        _ => FluentdOptions.Problem(name, value),
    };

    /// <summary>Whether the options of the syslog driver ask for TLS. Without it, Docker ignores the options about certificates.</summary>
    private static bool IsEncrypted(IReadOnlyDictionary<string, string> options) =>
        LogAddress.Syslog(options.GetValueOrDefault("syslog-address", ""), out _)?.Scheme == LogAddress.Tls;

    /// <summary>
    /// Finds options that conflict or are missing. Each error names the option that is too much; empty for one that is missing.
    /// </summary>
    internal static IEnumerable<(string Option, string Message)> Conflicts(string driver, IReadOnlyDictionary<string, string> options)
    {
        if (driver == LogOptions.Syslog && IsEncrypted(options))
        {
            foreach (var (given, missing) in ((string, string)[])[("syslog-tls-cert", "syslog-tls-key"),
                ("syslog-tls-key", "syslog-tls-cert")])
            {
                if (options.GetValueOrDefault(given, "").Length > 0 && options.GetValueOrDefault(missing, "").Length == 0)
                    yield return (given, $"{given} needs {missing}, too");
            }
        }

        if (driver == LogOptions.Fluentd && FluentdOptions.Conflict(options) is { } conflict)
            yield return conflict;
        if (driver != LogOptions.Gelf)
            yield break;
        if (!options.TryGetValue("gelf-address", out var text))
        {
            yield return ("", "gelf-address is a required parameter");
            yield break;
        }

        var scheme = LogAddress.Gelf(text, out _)?.Scheme;
        foreach (var name in options.Keys.Order(StringComparer.Ordinal))
        {
            if (scheme == "tcp" && name.StartsWith("gelf-compression-", StringComparison.Ordinal))
                yield return (name, $"{name}: compression is only supported on UDP");
            else if (scheme == "udp" && name.StartsWith("gelf-tcp-", StringComparison.Ordinal))
                yield return (name, $"{name} is only valid for TCP");
        }
    }

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
}
