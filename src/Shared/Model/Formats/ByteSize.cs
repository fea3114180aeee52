using System.Buffers;
using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>
/// Reads sizes as docker does: a number and a unit <c>b k m g t p</c>, which may end in <c>b</c> or <c>ib</c>. Units are powers of 1024.
/// </summary>
public static class ByteSize
{
    private static readonly SearchValues<char> NumberDigits = SearchValues.Create("0123456789.");

    /// <param name="noun">The name of such a value in <paramref name="problem"/>, with its article.</param>
    public static long? Parse(string text, string noun, out string problem)
    {
        var rest = text.AsSpan().Trim();
        var digits = rest.IndexOfAnyExcept(NumberDigits);
        var number = digits < 0 ? rest : rest[..digits];
        var unit = digits < 0 ? "" : rest[digits..].Trim().ToString().ToLowerInvariant();
        decimal factor = unit switch
        {
            "" or "b" => 1,
            "k" or "kb" or "kib" => 1L << 10,
            "m" or "mb" or "mib" => 1L << 20,
            "g" or "gb" or "gib" => 1L << 30,
            "t" or "tb" or "tib" => 1L << 40,
            "p" or "pb" or "pib" => 1L << 50,
            _ => 0,
        };
        problem = !decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count)
            ? $"'{text}' is not {noun}: write it as in 64m, 512M or 1.5g"
            : factor == 0 ? $"'{text}' has an unknown unit '{unit}': use b, k, m, g, t or p"
            : count > long.MaxValue / factor ? $"'{text}' is too large {noun}"
            : "";
        return problem.Length == 0 ? (long)(count * factor) : null;
    }

    /// <summary>The exact size in the largest unit that divides it.</summary>
    public static string Format(long bytes)
    {
        var power = 0;
        for (; bytes != 0 && bytes % 1024 == 0 && power < 5; power++)
            bytes /= 1024;
        return string.Create(CultureInfo.InvariantCulture, $"{bytes}{"bkmgtp"[power]}");
    }
}
