using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Settings;

/// <summary>
/// Reads the environment variables of OpenTelemetry's exporters. Those for metrics only win over those for all signals, and an empty one
/// counts as not set. Messages do not repeat the values that may contain secrets.
/// </summary>
/// <param name="variable">Returns the value of a variable.</param>
internal sealed class OtlpVariables(Func<string, string?> variable, List<Problem> problems)
{
    internal const string Flag = "--otlp-endpoint";
    private const string General = "OTEL_EXPORTER_OTLP_";
    private const string Own = "OTEL_EXPORTER_OTLP_METRICS_";

    /// <summary>The variables that leave no choice here.</summary>
    private static readonly (string[] Names, string[] Accepted, string Reason)[] fixedValues =
    [
        ([Own + "PROTOCOL", General + "PROTOCOL"], ["http/protobuf"],
            "orch sends metrics by http/protobuf only, to port 4318 of most collectors"),
        ([Own + "CERTIFICATE", General + "CERTIFICATE"], [], "orch trusts the CAs that this host trusts: add the collector's CA to them"),
        ([Own + "CLIENT_CERTIFICATE", General + "CLIENT_CERTIFICATE"], [],
            $"orch shows no certificate to a collector: use {General}HEADERS to log in"),
        ([Own + "CLIENT_KEY", General + "CLIENT_KEY"], [], $"orch shows no certificate to a collector: use {General}HEADERS to log in"),
        ([Own + "TEMPORALITY_PREFERENCE"], ["cumulative"], "orch sends cumulative counters only"),
        ([Own + "DEFAULT_HISTOGRAM_AGGREGATION"], ["explicit_bucket_histogram"], "orch sends histograms with explicit buckets only"),
        (["OTEL_METRICS_EXPORTER"], ["otlp", "none"], "orch sends metrics by otlp only, and always has them for Prometheus at /metrics"),
    ];

    /// <summary>Null if nothing is to be sent: without a collector, the other variables have no effect.</summary>
    /// <param name="endpoint">The setting <c>otlp-endpoint</c>, which wins over the environment; empty: send nothing.</param>
    internal OtlpSettings? Read(string? endpoint)
    {
        if ((endpoint is null ? AddressOfEnvironment() : Address(Flag, endpoint, "v1/metrics")) is not { } address)
            return null;
        foreach (var (names, accepted, reason) in fixedValues)
        {
            if (Find(names) is { } given && !accepted.Contains(given.Text, StringComparer.OrdinalIgnoreCase))
                Refuse(given.Name, $"'{given.Text}' is not supported: {reason}");
        }

        var settings = new OtlpSettings(address);
        return settings with
        {
            Headers = Headers(),
            Interval = Milliseconds(min: 1000, "OTEL_METRIC_EXPORT_INTERVAL") ?? settings.Interval,
            Timeout = Milliseconds(min: 1, Own + "TIMEOUT", General + "TIMEOUT", "OTEL_METRIC_EXPORT_TIMEOUT") ?? settings.Timeout,
            Gzip = IsCompressed(),
            Resource = Resource(),
        };
    }

    private Uri? AddressOfEnvironment()
    {
        if (Is("OTEL_SDK_DISABLED", "true") || Is("OTEL_METRICS_EXPORTER", "none"))
            return null;
        return Find(Own + "ENDPOINT") is { } exact ? Address(exact.Name, exact.Text, "")
            : Find(General + "ENDPOINT") is { } all ? Address(all.Name, all.Text, "v1/metrics")
            : null;
    }

    /// <param name="path">Added to that of the address.</param>
    private Uri? Address(string name, string text, string path)
    {
        if (text.Length == 0)
            return null;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https")
            || address.Host.Length == 0)
            Refuse(name, "is not http://HOST:PORT or https://HOST:PORT, such as http://127.0.0.1:4318");
        else if (address.UserInfo.Length > 0)
            Refuse(name, $"must not contain a user or password: use {General}HEADERS to log in");
        else
            return path.Length == 0 ? address : new UriBuilder(address) { Path = $"{address.AbsolutePath.TrimEnd('/')}/{path}" }.Uri;
        return null;
    }

    private ImmutableArray<KeyValuePair<string, string>> Headers()
    {
        if (Find(Own + "HEADERS", General + "HEADERS") is not { } given)
            return [];
        var headers = Pairs(given);
        using var request = new HttpRequestMessage();
        foreach (var (name, value) in headers)
        {
            if (!request.Headers.TryAddWithoutValidation(name, ""))
                Refuse(given.Name, $"'{name}' cannot be a header of the requests");
            else if (value.Any(c => c is < ' ' or > '~'))
                Refuse(given.Name, $"the value of '{name}' has characters that a header cannot have");
        }

        return headers;
    }

    private ImmutableArray<KeyValuePair<string, string>> Resource()
    {
        const string name = "service.name";
        var attributes = Find("OTEL_RESOURCE_ATTRIBUTES") is { } given ? Pairs(given) : [];
        return Find("OTEL_SERVICE_NAME") is { } service ? [.. attributes.Where(a => a.Key != name), new(name, service.Text)] : attributes;
    }

    private bool IsCompressed()
    {
        var given = Find(Own + "COMPRESSION", General + "COMPRESSION");
        if (given is { Text: not ("gzip" or "none") } other)
            Refuse(other.Name, $"'{other.Text}' is not one of gzip, none");
        return given?.Text == "gzip";
    }

    private TimeSpan? Milliseconds(int min, params string[] names)
    {
        if (Find(names) is not { } given)
            return null;
        if (int.TryParse(given.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min)
            return TimeSpan.FromMilliseconds(number);
        Refuse(given.Name, $"'{given.Text}' is not a number of milliseconds from {min} to {int.MaxValue}");
        return null;
    }

    /// <summary>Reads <c>key=value,key=value</c>, in which <c>%2C</c> is a comma.</summary>
    private ImmutableArray<KeyValuePair<string, string>> Pairs((string Name, string Text) given)
    {
        var pairs = new List<KeyValuePair<string, string>>();
        foreach (var (index, part) in given.Text.Split(',').Index())
        {
            var (key, value) = part.Split('=', 2) is [var left, var right]
                ? (Uri.UnescapeDataString(left.Trim()), Uri.UnescapeDataString(right.Trim()))
                : ("", "");
            if (key.Length == 0)
                Refuse(given.Name, $"item {index + 1} is not key=value");
            else if (pairs.Any(p => p.Key == key))
                Refuse(given.Name, $"'{key}' is set twice");
            else
                pairs.Add(new(key, value));
        }

        return [.. pairs];
    }

    private (string Name, string Text)? Find(params IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            if (variable(name)?.Trim() is { Length: > 0 } text)
                return (name, text);
        }

        return null;
    }

    private bool Is(string name, string value) => value.Equals(variable(name)?.Trim(), StringComparison.OrdinalIgnoreCase);

    private void Refuse(string name, string why) => problems.Add(new(name, why));
}
