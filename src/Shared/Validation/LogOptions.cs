using System.Globalization;
using System.Text.RegularExpressions;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks log drivers and their options, for containers, services and the daemon. The messages are Docker's.</summary>
public static partial class LogOptions
{
    public const string JsonFile = "json-file";
    public const string Local = "local";
    public const string None = "none";
    public const string Syslog = "syslog";
    public const string Gelf = "gelf";
    public const string Journald = "journald";
    public const string Fluentd = "fluentd";

    /// <summary>All log drivers.</summary>
    public static IReadOnlyList<string> Drivers { get; } = [Fluentd, Gelf, Journald, JsonFile, Local, None, Syslog];

    private static readonly string[] OfAll = ["mode", "max-buffer-size"];
    private static readonly string[] OfLocal = ["max-size", "max-file", "compress"];
    private static readonly string[] Descriptions = ["labels", "labels-regex", "env", "env-regex", "tag"];
    private static readonly string[] TagFields = ["ID", "FullID", "Name", "ImageID", "ImageFullID", "ImageName", "DaemonName", "Command",
        "Hostname"];

    /// <summary><c>{{.Name}}</c> in a tag.</summary>
    [GeneratedRegex(@"\{\{\s*\.(?<field>[A-Za-z]+)\s*\}\}", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    public static partial Regex TagField { get; }

    /// <summary>Every error. An empty driver means the daemon's default one; its options are checked as for json-file.</summary>
    public static IReadOnlyList<string> Check(string driver, IReadOnlyDictionary<string, string> options) =>
        [.. Problems(driver, options).Select(p => p.Message)];

    /// <summary>The same, with the option that each error is about; empty for the driver itself.</summary>
    public static IReadOnlyList<(string Option, string Message)> Problems(string driver, IReadOnlyDictionary<string, string> options)
    {
        if (driver.Length > 0 && !Drivers.Contains(driver, StringComparer.Ordinal))
            return [("",
                $"logger: no log driver named '{driver}' is registered: use {string.Join(", ", Drivers.SkipLast(1))} or {Drivers[^1]}")];
        string[] known = driver switch
        {
            Local => [.. OfAll, .. OfLocal],
            None => OfAll,
            _ => [.. OfAll, .. Descriptions, .. RemoteLogOptions.Known(driver) ?? OfLocal],
        };
        var problems = new List<(string Option, string Message)>();
        foreach (var (name, value) in options.OrderBy(o => o.Key, StringComparer.Ordinal))
        {
            if (!known.Contains(name))
                problems.Add((name, $"unknown log opt '{name}' for {(driver.Length == 0 ? JsonFile : driver)} log driver"));
            else if (RemoteLogOptions.Problem(name, value) is { } problem)
                problems.Add((name, problem));
            else if (!IsGood(name, value))
                problems.Add((name, $"invalid value for log opt '{name}': {value}"));
        }

        if (driver is None)
            return problems;
        problems.AddRange(RemoteLogOptions.Conflicts(driver, options));
        if (problems.Count > 0)
            return problems;
        if (options.ContainsKey("max-buffer-size") && options.GetValueOrDefault("mode") != "non-blocking")
            problems.Add(("max-buffer-size", "logger: max-buffer-size option is only supported with 'mode=non-blocking'"));
        if (driver is "" or JsonFile)
            problems.AddRange(Rotation(options));
        return problems;
    }

    private static IEnumerable<(string Option, string Message)> Rotation(IReadOnlyDictionary<string, string> options)
    {
        var files = options.GetValueOrDefault("max-file", "1");
        if (options.TryGetValue("compress", out var compress) && IsTrue(compress) && (files == "1" || !options.ContainsKey("max-size")))
            yield return ("compress", "compress cannot be true when max-file is less than 2 or max-size is not set");
    }

    /// <summary>
    /// Reads sizes such as <c>10m</c>, <c>1g</c>, <c>512k</c> and <c>4096</c>, also with <c>b</c> at the end. Units are powers of 1024.
    /// </summary>
    public static long? Size(string text)
    {
        var lower = text.ToLowerInvariant().TrimEnd('b');
        var shift = lower is [.., var unit] ? unit switch { 'k' => 10, 'm' => 20, 'g' => 30, 't' => 40, _ => 0 } : 0;
        return decimal.TryParse(
            shift == 0 ? lower : lower[..^1], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number < (decimal)long.MaxValue / (1L << shift)
                ? (long)(number * (1L << shift))
                : null;
    }

    private static bool IsGood(string name, string value) => name switch
    {
        "max-size" or "cache-max-size" => Size(value) is > 0 || value == "-1",
        "max-buffer-size" => Size(value) is > 0,
        "max-file" or "cache-max-file" => int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var files) && files >= 1,
        "compress" or "cache-compress" or "cache-disabled" => IsBoolean(value),
        "mode" => value is "blocking" or "non-blocking",
        "labels-regex" or "env-regex" => IsPattern(value),
        "tag" => TagField.Replace(value, m => TagFields.Contains(m.Groups["field"].Value) ? "" : m.Value) is var rest
            && !rest.Contains("{{", StringComparison.Ordinal),
        _ => true,
    };

    /// <summary>Reads a boolean as Go does.</summary>
    public static bool IsTrue(string text) => text is "true" or "1" or "t" or "T" or "TRUE" or "True";

    internal static bool IsBoolean(string text) => IsTrue(text) || text is "false" or "0" or "f" or "F" or "FALSE" or "False";

    private static bool IsPattern(string text)
    {
        try
        {
            _ = new Regex(text, RegexOptions.NonBacktracking);
            return true;
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return false;
        }
    }
}
