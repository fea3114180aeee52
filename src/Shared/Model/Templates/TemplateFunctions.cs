using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Templates;

/// <summary>The functions of Go's templates and of docker's (docker/cli, templates/templates.go).</summary>
internal static class TemplateFunctions
{
    /// <summary>The limit for a width, a precision and a padding. Go's printf has the same.</summary>
    internal const int MaxWidth = 1_000_000;

    internal static IReadOnlySet<string> Names { get; } = new HashSet<string>(StringComparer.Ordinal)
    {
        "json", "join", "lower", "upper", "title", "split", "truncate", "pad", "len", "slice", "html", "js", "urlquery", "index", "and",
        "or", "not", "eq", "ne", "lt", "le", "gt", "ge", "print", "println", "printf", "table",
    };

    internal static TemplateException Unknown(string name, int column) => new(column, $"function \"{name}\" not defined");

    internal static object? Call(string name, IReadOnlyList<object?> given, int column, RenderBudget budget)
    {
        budget.Column = column;
        budget.Step(given.Sum(TemplateValues.Weight));
        object?[] a = [.. given.Select(TemplateValues.Plain)];
        return name switch
        {
            "json" => budget.Count(Json(At(given, 0))),
            // Swarm's join takes the separator and then strings; the client's takes a list and then the separator.
            "join" when a is [string separator, ..] => Join(a[1..], separator),
            "join" => Join(At(a, 0), Text(1)),
            "lower" => Text(0).ToLowerInvariant(),
            "upper" => Text(0).ToUpperInvariant(),
            "title" => CultureInfo.InvariantCulture.TextInfo.ToTitleCase(Text(0)),
            "split" => Split(Text(0), Text(1)),
            "truncate" =>
                Text(0) is var text && Integer(1) is var length && text.Length > length ? text[..(int)Math.Max(0, length)] : Text(0),
            "pad" => Text(0).Length == 0 ? "" : Spaces(Integer(1)) + Text(0) + Spaces(Integer(2)),
            "len" => Length(At(a, 0)),
            "slice" => Slice(),
            "html" => System.Net.WebUtility.HtmlEncode(string.Concat(a.Select(Print))),
            "js" => string.Concat(string.Concat(a.Select(Print)).Select(EscapeForScript)),
            "urlquery" => Uri.EscapeDataString(string.Concat(a.Select(Print))),
            "index" => Index(a),
            "and" => a.FirstOrDefault(v => !TemplateValues.IsTrue(v), At(a, a.Length - 1)),
            "or" => a.FirstOrDefault(TemplateValues.IsTrue, At(a, a.Length - 1)),
            "not" => !TemplateValues.IsTrue(At(a, 0)),
            "eq" => Compare(At(a, 0), At(a, 1)) == 0 || a.Skip(2).Any(v => Compare(a[0], v) == 0),
            "ne" => Compare(At(a, 0), At(a, 1)) != 0,
            "lt" => Compare(At(a, 0), At(a, 1)) < 0,
            "le" => Compare(At(a, 0), At(a, 1)) <= 0,
            "gt" => Compare(At(a, 0), At(a, 1)) > 0,
            "ge" => Compare(At(a, 0), At(a, 1)) >= 0,
            "print" => string.Concat(a.Select((v, i) => (i > 0 && v is not string && a[i - 1] is not string ? " " : "") + Print(v))),
            "println" => string.Join(' ', a.Select(Print)) + "\n",
            "printf" => Printf(Text(0), a[1..], column, budget),
            "table" => "",
            _ => throw Unknown(name, column),
        };

        object? At(IReadOnlyList<object?> from, int i) => i >= 0 && i < from.Count
            ? from[i]
            : throw new TemplateException(column, $"'{name}' needs {Math.Max(1, i + 1)} arguments, not {from.Count}");

        string Print(object? value) => budget.Count(TemplateValues.Print(value));

        string Spaces(long count) => budget.Count(new string(' ', Width(count, column)));

        string Join(object? list, string separator) => string.Concat(
            TemplateValues.Items(list).Select((item, i) => (i == 0 ? "" : budget.Count(separator)) + Print(item.Item)));

        List<object?> Split(string source, string separator)
        {
            budget.Step(separator.Length == 0 ? 0 : source.AsSpan().Count(separator));
            return [.. source.Split(separator)];
        }

        string Text(int i) => i < a.Length
            ? Print(a[i])
            : throw new TemplateException(column, $"'{name}' needs {i + 1} arguments, not {a.Length}");

        long Integer(int i) => i < a.Length && a[i] is long number
            ? number
            : throw new TemplateException(column, $"argument {i + 1} of '{name}' must be a whole number");

        object? Index(object?[] path)
        {
            var value = At(path, 0);
            foreach (var key in path.Skip(1))
            {
                var found = TemplateValues.Items(value).Where(i => Equals(i.Key, key)).Select(i => i.Item).ToList();
                if (found.Count == 0 && key is long)
                    throw new TemplateException(column, $"index {key} is out of range");
                value = found.Count > 0 ? TemplateValues.Plain(found[0]) : "";
            }
            return value;
        }

        object? Slice()
        {
            var source = At(a, 0);
            var items = source is string ? null : TemplateValues.Items(source).Select(i => i.Item).ToList();
            var count = items?.Count ?? Text(0).Length;
            var from = a.Length > 1 ? Integer(1) : 0;
            var to = a.Length > 2 ? Integer(2) : count;
            if (from < 0 || to > count || from > to)
                throw new TemplateException(column, $"slice {from}:{to} is out of range of {count}");
            return items is null ? Text(0)[(int)from..(int)to] : items[(int)from..(int)to];
        }

        long Length(object? value) => value switch
        {
            string text => text.Length,
            null => 0,
            _ => TemplateValues.Items(value).Count(),
        };

        int Compare(object? left, object? right) => (left, right) switch
        {
            (long or double, long or double) =>
                Convert.ToDouble(left, CultureInfo.InvariantCulture).CompareTo(Convert.ToDouble(right, CultureInfo.InvariantCulture)),
            (string or bool or null, string or bool or null) =>
                string.CompareOrdinal(TemplateValues.Print(left), TemplateValues.Print(right)),
            _ => throw new TemplateException(column, $"'{name}' cannot compare {TemplateValues.Kind(left)} with {TemplateValues.Kind(right)}"),
        };
    }

    private static string EscapeForScript(char c) => c switch
    {
        '\\' or '\'' or '"' => $"\\{c}",
        '<' or '>' or '&' or '=' or < ' ' => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}"),
        _ => c.ToString(),
    };

    private static string Json(object? value)
    {
        using var stream = new MemoryStream();
        using (var writer = new Utf8JsonWriter(stream, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
            Write(writer, value);
        return Encoding.UTF8.GetString(stream.ToArray());
    }

    private static void Write(Utf8JsonWriter writer, object? value)
    {
        switch (value)
        {
            case TypedJson typed:
                Write(writer, typed.Json);
                break;
            case JsonElement { ValueKind: not JsonValueKind.Undefined } json:
                json.WriteTo(writer);
                break;
            case string text:
                writer.WriteStringValue(text);
                break;
            case bool flag:
                writer.WriteBooleanValue(flag);
                break;
            case long number:
                writer.WriteNumberValue(number);
                break;
            case double number when double.IsFinite(number):
                writer.WriteNumberValue(number);
                break;
            case IReadOnlyList<object?> list:
                writer.WriteStartArray();
                foreach (var item in list)
                    Write(writer, item);
                writer.WriteEndArray();
                break;
            case IReadOnlyDictionary<string, string> map:
                writer.WriteStartObject();
                foreach (var (key, text) in map.OrderBy(p => p.Key, StringComparer.Ordinal))
                    writer.WriteString(key, text);
                writer.WriteEndObject();
                break;
            case TemplateRecord record:
                writer.WriteStartObject();
                foreach (var (name, member) in record.Fields)
                {
                    writer.WritePropertyName(name);
                    Write(writer, member);
                }
                writer.WriteEndObject();
                break;
            default:
                writer.WriteNullValue();
                break;
        }
    }

    private static string Printf(string format, object?[] arguments, int column, RenderBudget budget)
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
            var start = ++i;
            while (i < format.Length && (char.IsAsciiDigit(format[i]) || format[i] is '-' or '.' or '+'))
                i++;
            if (i >= format.Length)
                throw new TemplateException(column, "the format of printf ends inside a verb");
            if (format[i] == '%')
            {
                text.Append('%');
                continue;
            }
            if (next >= arguments.Length)
                throw new TemplateException(column, $"printf has no value for %{format[i]}");
            text.Append(budget.Count(Verb(format[i], format[start..i], arguments[next++], column)));
        }
        return text.ToString();
    }

    private static string Verb(char verb, string flags, object? value, int column)
    {
        var width = flags.TrimStart('-', '+', '0').Split('.');
        var body = verb switch
        {
            's' or 'v' => TemplateValues.Print(value),
            'q' => Json(TemplateValues.Print(value)),
            'd' when value is long number => number.ToString(CultureInfo.InvariantCulture),
            'd' when long.TryParse(value as string, out var parsed) => parsed.ToString(CultureInfo.InvariantCulture),
            'f' when value is double or long => Convert.ToDouble(value, CultureInfo.InvariantCulture)
                .ToString($"F{(width is [_, var digits] ? Width(digits, column) : 6)}", CultureInfo.InvariantCulture),
            't' when value is bool => TemplateValues.Print(value),
            'x' when value is long number => number.ToString("x", CultureInfo.InvariantCulture),
            _ => throw new TemplateException(column, $"%{verb} cannot print {TemplateValues.Kind(value)}"),
        };
        var wide = Width(width[0], column);
        return flags.StartsWith('-') ? body.PadRight(wide) : body.PadLeft(wide, flags.StartsWith('0') ? '0' : ' ');
    }

    /// <summary>A width or a precision of printf. No digits are 0.</summary>
    private static int Width(string digits, int column) => digits.Length == 0 || !digits.All(char.IsAsciiDigit)
        ? 0
        : Width(long.TryParse(digits, CultureInfo.InvariantCulture, out var width) ? width : long.MaxValue, column);

    private static int Width(long width, int column) =>
        width is >= 0 and <= MaxWidth ? (int)width : throw new TemplateException(column, $"a width must be from 0 to {MaxWidth}");
}
