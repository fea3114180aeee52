using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Http;

/// <summary>The times that stock clients send in <c>since</c> and <c>until</c>, and the format of times in logs and events.</summary>
public static class ApiTimes
{
    /// <summary>
    /// Reads Unix seconds with up to nine decimals, RFC 3339, or a Go duration, which counts back from <paramref name="now"/>; null for
    /// anything else.
    /// </summary>
    public static DateTimeOffset? Parse(string text, DateTimeOffset now)
    {
        var dot = text.IndexOf('.', StringComparison.Ordinal);
        var integerPart = dot < 0 ? text : text[..dot];
        var fraction = dot < 0 ? "" : text[(dot + 1)..];
        if (long.TryParse(integerPart, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds)
            && fraction.All(char.IsAsciiDigit) && seconds is >= -62_135_596_800 and <= 253_402_300_799)
        {
            var ticks = fraction.Length == 0 ? 0 : long.Parse(fraction.PadRight(7, '0')[..7], CultureInfo.InvariantCulture);
            return DateTimeOffset.FromUnixTimeSeconds(seconds).AddTicks(ticks);
        }

        if (GoDuration.Parse(text) is { } before)
            return now - before;
        return text.Contains('T', StringComparison.Ordinal)
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var timestamp)
            ? timestamp
            : null;
    }

    /// <summary>Nanoseconds since 1970, as events carry them.</summary>
    public static long UnixNanoseconds(DateTimeOffset timestamp) =>
        (timestamp.UtcTicks - DateTimeOffset.UnixEpoch.Ticks) * TimeSpan.NanosecondsPerTick;

    /// <summary>Go's RFC3339NanoFixed in UTC: the time before each log line when the client asks for timestamps.</summary>
    public static string Fixed(DateTimeOffset timestamp) =>
        timestamp.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffffff00Z", CultureInfo.InvariantCulture);
}
