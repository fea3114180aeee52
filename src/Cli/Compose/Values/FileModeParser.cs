using System.Globalization;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>Parses the permission bits of files.</summary>
internal static class FileModeParser
{
    /// <summary>An octal number, with or without a leading 0 or 0o.</summary>
    internal static Parsed<uint> Octal(string text)
    {
        var digits = text.StartsWith("0o", StringComparison.Ordinal) ? text[2..] : text;
        if (digits.Length is 0 or > 5 || digits.Any(c => c is < '0' or > '7'))
            return Parsed<uint>.Not($"'{text}' is not a file mode: write it in octal, as in 1777 or 0755");
        return Convert.ToUInt32(digits, 8);
    }

    /// <summary>
    /// The mode of a secret or config. Docker prints these modes in decimal, and people write them in octal. A number that is valid in only
    /// one of the two is read that way. Three digits below 8 are valid in both. They are decimal if only that gives a usual mode, and are
    /// refused otherwise: reading them as Docker does could silently make the file readable or unreadable.
    /// </summary>
    internal static Parsed<uint> OctalOrDecimal(string text)
    {
        if (text is not [>= '1' and <= '9', _, _] || !uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return Octal(text);
        return number <= 0x1ff && (text.Any(c => c > '7') || (IsUsual(number) && !IsUsual(Convert.ToUInt32(text, 8))))
            ? number
            : Parsed<uint>.Not(
                $"'{text}' may be octal or decimal: write 0{text}, or 0{Convert.ToString(number, 8)} if the number is decimal");
    }

    /// <summary>The owner can read. Group and others can read or have no rights, and each has only rights of the class before.</summary>
    private static bool IsUsual(uint mode)
    {
        var (owner, group, others) = (mode >> 6, (mode >> 3) & 7, mode & 7);
        return owner >= 4 && group is 0 or >= 4 && others is 0 or >= 4 && (group & ~owner) == 0 && (others & ~group) == 0;
    }
}
