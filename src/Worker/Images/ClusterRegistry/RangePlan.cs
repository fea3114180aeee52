using System.Globalization;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>The part of some content that a call asks for (RFC 9110, "Range Requests").</summary>
/// <param name="End">The position after the last byte.</param>
internal readonly record struct RangePlan(long From, long End, bool IsPart)
{
    /// <returns>Null: there is no such part, so the response has status 416.</returns>
    internal static RangePlan? Parse(string? header, long length)
    {
        if (header is null || !header.StartsWith("bytes=", StringComparison.OrdinalIgnoreCase)
            || header["bytes=".Length..].Split('-') is not [var first, var last])
            return new(0, length, IsPart: false); // a server may ignore what it does not know, such as several ranges
        if (first.Length == 0)
            return TryRead(last, out var count) && count > 0 && length > 0 ? new(Math.Max(0, length - count), length, IsPart: true) : null;
        if (!TryRead(first, out var from) || from >= length)
            return null;
        if (last.Length == 0)
            return new(from, length, IsPart: true);
        return TryRead(last, out var to) && to >= from
            ? new(from, Math.Min(length, to == long.MaxValue ? to : to + 1), IsPart: true)
            : null;
    }

    private static bool TryRead(string text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
