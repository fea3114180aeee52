using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Validation;

/// <summary>Options of the log driver fluentd. An empty value means the option's default, as with Docker.</summary>
public static class FluentdOptions
{
    public const string Address = "fluentd-address";
    public const string Async = "fluentd-async";
    /// <summary>The older name of <see cref="Async"/>.</summary>
    public const string AsyncConnect = "fluentd-async-connect";
    public const string MaxRetries = "fluentd-max-retries";
    public const string ReadTimeout = "fluentd-read-timeout";
    public const string ReconnectInterval = "fluentd-async-reconnect-interval";
    public const string RequestAck = "fluentd-request-ack";
    public const string RetryWait = "fluentd-retry-wait";
    public const string SubSecondPrecision = "fluentd-sub-second-precision";
    public const string WriteTimeout = "fluentd-write-timeout";

    /// <summary>Has no effect: lines wait in files on the host, whose size <c>cache-max-size</c> limits.</summary>
    private const string BufferLimit = "fluentd-buffer-limit";

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(10);

    internal static string[] Names { get; } =
    [
        Address, Async, AsyncConnect, BufferLimit, MaxRetries, ReadTimeout, ReconnectInterval, RequestAck, RetryWait, SubSecondPrecision,
        WriteTimeout,
    ];

    /// <summary>Whether an option that was checked is given as true.</summary>
    public static bool IsOn(IReadOnlyDictionary<string, string> options, string name) =>
        LogOptions.IsTrue(options.GetValueOrDefault(name, ""));

    /// <summary>The duration of an option that was checked; null when it is not given.</summary>
    public static TimeSpan? DurationOf(IReadOnlyDictionary<string, string> options, string name) =>
        options.GetValueOrDefault(name, "") is { Length: > 0 } text ? GoDuration.Parse(text) : null;

    /// <summary>Null: retries go on for ever.</summary>
    public static int? GetMaxRetries(IReadOnlyDictionary<string, string> options) =>
        uint.TryParse(options.GetValueOrDefault(MaxRetries, ""), CultureInfo.InvariantCulture, out var max) && max < int.MaxValue
            ? (int)max
            : null;

    /// <summary>An error for the value of an option; null when it is valid, and for options of other drivers.</summary>
    internal static string? Problem(string name, string value) => value.Length == 0 ? null : name switch
    {
        Address => LogAddress.Fluentd(value, out var problem) is null ? problem : null,
        Async or AsyncConnect or RequestAck or SubSecondPrecision =>
            LogOptions.IsBoolean(value) ? null : $"invalid value for {name}: '{value}' is neither true nor false",
        BufferLimit => LogOptions.Size(value) is null ? $"invalid value for {name}: '{value}' is not a size such as 8m" : null,
        MaxRetries => uint.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _)
            ? null
            : $"invalid value for {name}: '{value}' is not a whole number from 0 to {uint.MaxValue}",
        ReadTimeout or WriteTimeout or RetryWait =>
            GoDuration.Parse(value) is null
                ? $"invalid value for {name}: value must be a duration, such as 500ms or 10s: '{value}'"
                : null,
        ReconnectInterval =>
            GoDuration.Parse(value) is { } interval
                && (interval == TimeSpan.Zero || (interval >= MinInterval && interval <= MaxInterval))
                ? null
                : $"invalid value for {name}: value ('{value}') must be between 100ms and 10s",
        _ => null,
    };

    internal static (string Option, string Message)? Conflict(IReadOnlyDictionary<string, string> options) =>
        options.GetValueOrDefault(Async, "").Length > 0 && options.GetValueOrDefault(AsyncConnect, "").Length > 0
            ? (AsyncConnect, $"conflicting options: cannot specify both '{Async}' and '{AsyncConnect}'")
            : null;
}
