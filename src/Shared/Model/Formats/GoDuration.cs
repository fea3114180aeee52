using System.Buffers;
using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Reads and writes durations in Go's form, such as <c>1h30m5s</c>, <c>250ms</c> or <c>0</c>.</summary>
public static class GoDuration
{
    private static readonly SearchValues<char> NumberDigits = SearchValues.Create("0123456789.");

    /// <summary>Null for anything else, and for more than some thousand years. Signs are not accepted.</summary>
    public static TimeSpan? Parse(ReadOnlySpan<char> text)
    {
        const decimal MaxTicks = long.MaxValue / 2;
        var total = 0m; // not a double, which would make 4.35 s a little shorter
        if (text.IsEmpty)
            return null;
        if (text is "0") // the only number that needs no unit
            return TimeSpan.Zero;
        while (!text.IsEmpty)
        {
            var digits = text.IndexOfAnyExcept(NumberDigits);
            if (digits <= 0
                || !decimal.TryParse(text[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number))
                return null;
            text = text[digits..];
            var unit = text.IndexOfAny(NumberDigits) is var next and >= 0 ? text[..next] : text;
            text = text[unit.Length..];
            decimal? ticks = unit switch
            {
                "h" => TimeSpan.TicksPerHour,
                "m" => TimeSpan.TicksPerMinute,
                "s" => TimeSpan.TicksPerSecond,
                "ms" => TimeSpan.TicksPerMillisecond,
                "us" or "µs" => TimeSpan.TicksPerMicrosecond,
                "ns" => 0.01m,
                _ => null,
            };
            if (ticks is not { } one || number > MaxTicks / one)
                return null;
            total += number * one;
        }

        return total <= MaxTicks ? new TimeSpan((long)total) : null;
    }

    /// <summary>As Go prints it: <c>1m30s</c>, <c>1.5s</c>, <c>200ms</c>.</summary>
    public static string Format(TimeSpan span)
    {
        if (span < TimeSpan.FromSeconds(1))
            return span == TimeSpan.Zero ? "0s" : string.Create(CultureInfo.InvariantCulture, $"{span.TotalMilliseconds:0.######}ms");
        var seconds = string.Create(CultureInfo.InvariantCulture, $"{span.TotalSeconds % 60:0.#######}s");
        return span < TimeSpan.FromMinutes(1) ? seconds
            : span < TimeSpan.FromHours(1) ? $"{(int)span.TotalMinutes}m{seconds}"
            : $"{(int)span.TotalHours}h{span.Minutes}m{seconds}";
    }
}
