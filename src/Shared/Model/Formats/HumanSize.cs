using System.Globalization;

namespace Orchestrator.Shared.Model.Formats;

/// <summary>Rounded sizes in docker's words (github.com/docker/go-units).</summary>
public static class HumanSize
{
    private static readonly string[] DecimalUnits = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
    private static readonly string[] BinaryUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];

    /// <summary>Units of 1000: <c>12.3MB</c>.</summary>
    public static string FormatDecimal(long bytes, int digits = 3) => Scaled(bytes, 1000, digits, DecimalUnits);

    /// <summary>Units of 1024: <c>7.775GiB</c>.</summary>
    public static string FormatBinary(long bytes) => Scaled(bytes, 1024, 4, BinaryUnits);

    private static string Scaled(double amount, double unit, int digits, string[] names)
    {
        var i = 0;
        while (amount >= unit && i < names.Length - 1)
        {
            amount /= unit;
            i++;
        }
        return Significant(amount, digits) + names[i];
    }

    /// <summary>Go's %.Ng without its exponent.</summary>
    private static string Significant(double amount, int digits)
    {
        var integerDigits = Math.Truncate(Math.Abs(amount)).ToString("F0", CultureInfo.InvariantCulture).Length;
        return Math.Round(amount, Math.Max(0, digits - integerDigits)).ToString("0.####", CultureInfo.InvariantCulture);
    }
}
