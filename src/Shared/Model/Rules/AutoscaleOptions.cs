using System.Diagnostics;
using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Rules;

/// <summary>The options of autoscaling as text. Stack files, labels and flags spell them in the same way.</summary>
public static class AutoscaleOptions
{
    public static IReadOnlyList<string> Keys { get; } = ["min", "max", "cpu", "memory", "requests", "cooldown", "warmup"];

    /// <summary>Null if the text is not a value of the option.</summary>
    /// <param name="key">One of <see cref="Keys"/>.</param>
    public static AutoscaleConfig? Set(AutoscaleConfig config, string key, string text) => key switch
    {
        "min" => Count(text) is { } min ? config with { Min = (ulong)min } : null,
        "max" => Count(text) is > 0 and var max ? config with { Max = (ulong)max } : null,
        "cpu" => Percent(text) is { } cpu ? config with { Cpu = cpu } : null,
        "memory" when text.EndsWith('%') => Percent(text) is { } memory ? config with { Memory = memory, MemoryBytes = null } : null,

        // A number without a unit could be meant as a percentage.
        "memory" => text is [.., > '9'] && ByteSize.Parse(text, "a size", out _) is > 0 and var bytes
            ? config with { Memory = null, MemoryBytes = bytes }
            : null,
        "requests" => Count(text is [.. var number, '/', 's'] ? number : text) is > 0 and var rate ? config with { Requests = rate } : null,
        "cooldown" => GoDuration.Parse(text) is { } cooldown ? config with { Cooldown = cooldown } : null,
        "warmup" => GoDuration.Parse(text) is { } warmup ? config with { Warmup = warmup } : null,
        _ => throw new UnreachableException(),
    };

    /// <summary>The rest of the message, after the option's name, for a text that <see cref="Set"/> has refused.</summary>
    public static string DescribeInvalid(string key, string text) => "must be " + key switch
    {
        "min" => "a whole number from 0",
        "max" => "a whole number from 1",
        "cpu" => "a whole percentage from 1% to 100%, such as 70%",
        "memory" => "a whole percentage from 1% to 100% or a size, such as 80% or 512m",
        "requests" => "a whole number of requests a second for each replica, such as 100/s",
        _ => "a duration such as 30s or 5m",
    } + $", not '{text}'";

    /// <summary>The options that are set, in the form that <see cref="Set"/> reads.</summary>
    public static IEnumerable<KeyValuePair<string, string>> List(AutoscaleConfig config)
    {
        string?[] texts =
        [
            Text(config.Min, ""), Text(config.Max, ""), Text(config.Cpu, "%"),
            config.MemoryBytes is { } bytes ? ByteSize.Format(bytes) : Text(config.Memory, "%"), Text(config.Requests, "/s"),
            config.Cooldown is { } cooldown ? Format(cooldown) : null, config.Warmup is { } warmup ? Format(warmup) : null,
        ];
        return Keys.Zip(texts).Where(pair => pair.Second is not null).Select(pair => KeyValuePair.Create(pair.First, pair.Second!));
    }

    /// <summary>In whole minutes if that is exact, and otherwise in seconds.</summary>
    public static string Format(TimeSpan time) => time.Ticks > 0 && time.Ticks % TimeSpan.TicksPerMinute == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0}m")
        : string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.#######}s");

    private static string? Text(decimal? number, string unit) =>
        number is { } value ? value.ToString(CultureInfo.InvariantCulture) + unit : null;

    private static int? Count(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;

    /// <summary>The sign is needed, because <c>cpu: 1</c> could mean one CPU.</summary>
    private static int? Percent(string text) => text.EndsWith('%') && Percentage.ParseInteger(text) is > 0 and var percent ? percent : null;
}
