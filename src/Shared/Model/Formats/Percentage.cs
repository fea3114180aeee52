using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Shares that are written in percent, such as <c>2.5%</c>.</summary>
public static class Percentage
{
    /// <summary>The share from 0 to 1; null for any other text. The sign is needed, because 0.5 could mean either.</summary>
    public static double? ParseShare(string text) => Parse(text) is { } percent ? (double)(percent / 100) : null;

    /// <summary>The number from 0 to 100; null for a fraction and for any other text. The sign may be left out.</summary>
    public static int? ParseInteger(string text) =>
        Parse(text.EndsWith('%') ? text : text + "%") is { } percent && decimal.IsInteger(percent) ? (int)percent : null;

    public static string Format(double share) => ((decimal)share * 100).ToString("0.########", CultureInfo.InvariantCulture) + "%";

    private static decimal? Parse(string text) =>
        text is [.. var number, '%']
        && decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percent) && percent <= 100
            ? percent
            : null;
}
