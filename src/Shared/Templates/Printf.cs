using System.Globalization;
using System.Text;

namespace Orchestrator.Shared.Templates;

/// <summary>Go's fmt.Sprintf for the values of templates. Unlike in Go, a verb that does not fit its value is an error.</summary>
internal static class Printf
{
    /// <summary>The limit for a width, a precision and a padding. Go's printf has the same.</summary>
    internal const int MaxWidth = 1_000_000;

    internal static string Format(string format, object?[] arguments, int column, RenderBudget budget)
    {
        var text = new StringBuilder();
        var next = 0;
        for (var i = 0; i < format.Length; i++)
        {
            if (format[i] != '%' || i + 1 >= format.Length)
            {
                text.Append(format[i]);
                continue;
            }
            i++;
            var verb = ReadVerb(format, ref i, column);
            if (verb.Letter == '%')
                text.Append('%');
            else if (next < arguments.Length)
                text.Append(budget.Count(Print(verb, arguments[next++], column)));
            else
                throw new TemplateException(column, $"printf has no value for %{verb.Letter}");
        }
        return text.ToString();
    }

    internal static int Width(long width, int column) =>
        width is >= 0 and <= MaxWidth ? (int)width : throw new TemplateException(column, $"a width must be from 0 to {MaxWidth}");

    /// <param name="at">Begins after the percent sign, and ends at the letter.</param>
    private static Verb ReadVerb(string format, ref int at, int column)
    {
        var start = at;
        while (at < format.Length && format[at] is '-' or '+' or ' ' or '0')
            at++;
        var flags = format[start..at];
        var width = ReadNumber(format, ref at, column);
        int? precision = null;
        if (at < format.Length && format[at] == '.')
        {
            at++;
            precision = ReadNumber(format, ref at, column);
        }
        return at < format.Length
            ? new(format[at], flags, width, precision)
            : throw new TemplateException(column, "the format of printf ends inside a verb");
    }

    private static int ReadNumber(string format, ref int at, int column)
    {
        var number = 0;
        while (at < format.Length && char.IsAsciiDigit(format[at]))
            number = Width((number * 10L) + (format[at++] - '0'), column);
        return number;
    }

    private static string Print(Verb verb, object? value, int column) => (verb.Letter, value) switch
    {
        ('d' or 'x' or 'X', long number) => PrintInteger(verb, number),
        // The rows of tables have their numbers as text.
        ('d', string text) when long.TryParse(text, CultureInfo.InvariantCulture, out var number) => PrintInteger(verb, number),
        ('f', double or long) => PrintFixed(verb, Convert.ToDouble(value, CultureInfo.InvariantCulture)),
        ('x', string text) => Pad(verb, "", Convert.ToHexStringLower(Encoding.UTF8.GetBytes(text))),
        ('X', string text) => Pad(verb, "", Convert.ToHexString(Encoding.UTF8.GetBytes(text))),
        ('s' or 'v', string text) => Pad(verb, "", Cut(text, verb.Precision)),
        ('s' or 'v', _) or ('t', bool) => Pad(verb, "", TemplateValues.Print(value)),
        ('q', _) => Pad(verb, "", TemplateFunctions.Json(Cut(TemplateValues.Print(value), verb.Precision))),
        _ => throw new TemplateException(column, $"%{verb.Letter} cannot print {TemplateValues.Kind(value)}"),
    };

    private static string PrintInteger(Verb verb, long number) => Pad(
        verb, Sign(verb, number),
        ((ulong)Int128.Abs(number)).ToString(verb.Letter.ToString(), CultureInfo.InvariantCulture).PadLeft(verb.Precision ?? 0, '0'));

    private static string PrintFixed(Verb verb, double number) =>
        Pad(verb, Sign(verb, number), Math.Abs(number).ToString($"F{verb.Precision ?? 6}", CultureInfo.InvariantCulture));

    private static string Sign(Verb verb, double number) => number < 0 ? "-" : verb.Has('+') ? "+" : verb.Has(' ') ? " " : "";

    private static string Cut(string text, int? precision) =>
        precision is { } count ? text[..text.EnumerateRunes().Take(count).Sum(rune => rune.Utf16SequenceLength)] : text;

    private static string Pad(Verb verb, string sign, string body) => verb.Has('-') ? (sign + body).PadRight(verb.Width)
        : verb.Has('0') ? sign + body.PadLeft(Math.Max(0, verb.Width - sign.Length), '0')
        : (sign + body).PadLeft(verb.Width);

    private readonly record struct Verb(char Letter, string Flags, int Width, int? Precision)
    {
        internal bool Has(char flag) => Flags.Contains(flag, StringComparison.Ordinal);
    }
}
