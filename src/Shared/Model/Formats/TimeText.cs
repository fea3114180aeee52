using System.Globalization;
using System.Text.RegularExpressions;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Rewrites the exact times in a message for a person. The API and pipes keep them, because scripts read them.</summary>
public static partial class TimeText
{
    /// <summary>To the second, with the date unless it is today's, and with the zone if that is UTC: <c>16:30:05 UTC</c>.</summary>
    public static string Round(string message, TimeZoneInfo zone, DateTimeOffset? now) => Exact().Replace(message, match =>
    {
        if (!DateTimeOffset.TryParse(match.ValueSpan, CultureInfo.InvariantCulture, DateTimeStyles.None, out var exact))
            return match.Value;
        var time = TimeZoneInfo.ConvertTime(exact, zone);
        var format = now is { } today && time.Date == TimeZoneInfo.ConvertTime(today, zone).Date ? "HH:mm:ss" : "yyyy-MM-dd HH:mm:ss";
        return time.ToString(format, CultureInfo.InvariantCulture) + (time.Offset == TimeSpan.Zero ? " UTC" : "");
    });

    [GeneratedRegex(@"\b[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]{1,7})?Z", RegexOptions.ExplicitCapture)]
    private static partial Regex Exact();
}
