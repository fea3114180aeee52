using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Orchestrator.Shared.Templates;

/// <summary>The functions of Go's templates and of docker's (docker/cli, templates/templates.go).</summary>
internal static class TemplateFunctions
{
    private const int Many = int.MaxValue;

    /// <summary>The functions, each with the fewest and the most arguments that it takes.</summary>
    internal static IReadOnlyDictionary<string, (int Min, int Max)> Arities { get; } = new (string Names, int Min, int Max)[]
    {
        ("html js urlquery print println table", 0, Many), ("json lower upper title len not", 1, 1), ("slice", 1, 3),
        ("join index and or printf", 1, Many), ("split truncate ne lt le gt ge", 2, 2), ("eq", 2, Many), ("pad", 3, 3),
    }.SelectMany(same => same.Names.Split(' '), (same, name) => (Name: name, Arity: (same.Min, same.Max)))
        .ToDictionary(function => function.Name, function => function.Arity, StringComparer.Ordinal);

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
            "title" => Title(Text(0)),
            "split" => Split(Text(0), Text(1)),
            "truncate" =>
                Text(0) is var text && Integer(1) is var length && text.Length > length ? text[..(int)Math.Max(0, length)] : Text(0),
            "pad" => Text(0).Length == 0 ? "" : Spaces(Integer(1)) + Text(0) + Spaces(Integer(2)),
            "len" => Length(At(a, 0)),
            "slice" => Slice(),
            "html" => budget.Count(string.Concat(PrintAll().Select(EscapeForHtml))),
            "js" => budget.Count(string.Concat(PrintAll().Select(EscapeForScript))),
            "urlquery" => budget.Count(Uri.EscapeDataString(PrintAll()).Replace("%20", "+", StringComparison.Ordinal)),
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
            "print" => PrintAll(),
            "println" => string.Join(' ', a.Select(Print)) + "\n",
            "printf" => Printf.Format(Text(0), a[1..], column, budget),
            "table" => "",
            _ => throw Unknown(name, column),
        };

        object? At(IReadOnlyList<object?> from, int i) => i >= 0 && i < from.Count
            ? from[i]
            : throw new TemplateException(column, $"'{name}' needs {Math.Max(1, i + 1)} arguments, not {from.Count}");

        string Print(object? value) => budget.Count(TemplateValues.Print(value));

        string PrintAll() =>
            string.Concat(a.Select((v, i) => (i > 0 && v is not string && a[i - 1] is not string ? " " : "") + Print(v)));

        string Spaces(long count) => budget.Count(new string(' ', Printf.Width(count, column)));

        string Join(object? list, string separator) => string.Concat(
            TemplateValues.Items(list).Select((item, i) => (i == 0 ? "" : budget.Count(separator)) + Print(item.Item)));

        List<object?> Split(string source, string separator)
        {
            budget.Step(separator.Length == 0 ? source.Length : source.AsSpan().Count(separator));
            return separator.Length == 0 ? [.. source.EnumerateRunes().Select(rune => rune.ToString())] : [.. source.Split(separator)];
        }

        string Text(int i) => Print(At(a, i));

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
            var bytes = items is null ? Encoding.UTF8.GetBytes(Text(0)) : []; // Go counts the bytes of a string
            var count = items?.Count ?? bytes.Length;
            var from = a.Length > 1 ? Integer(1) : 0;
            var to = a.Length > 2 ? Integer(2) : count;
            if (from < 0 || to > count || from > to)
                throw new TemplateException(column, $"slice {from}:{to} is out of range of {count}");
            return items is null ? Encoding.UTF8.GetString(bytes.AsSpan((int)from..(int)to)) : items[(int)from..(int)to];
        }

        long Length(object? value) => value switch
        {
            string text => Encoding.UTF8.GetByteCount(text),
            null => 0,
            _ => TemplateValues.Items(value).Count(),
        };

        int Compare(object? left, object? right) => (left, right) switch
        {
            (long x, long y) => x.CompareTo(y),
            (long or double, long or double) =>
                Convert.ToDouble(left, CultureInfo.InvariantCulture).CompareTo(Convert.ToDouble(right, CultureInfo.InvariantCulture)),
            (string or bool or null, string or bool or null) =>
                string.CompareOrdinal(TemplateValues.Print(left), TemplateValues.Print(right)),
            _ => throw new TemplateException(column, $"'{name}' cannot compare {TemplateValues.Kind(left)} with {TemplateValues.Kind(right)}"),
        };
    }

    /// <summary>As Go's strings.Title, it leaves the other letters of a word as they are.</summary>
    private static string Title(string text) => string.Concat(
        text.Select((c, i) => i > 0 && (char.IsLetterOrDigit(text[i - 1]) || text[i - 1] == '_') ? c : char.ToUpperInvariant(c)));

    private static string EscapeForHtml(char c) => c switch
    {
        '<' => "&lt;",
        '>' => "&gt;",
        '&' => "&amp;",
        '\'' => "&#39;",
        '"' => "&#34;",
        _ => c.ToString(),
    };

    private static string EscapeForScript(char c) => c switch
    {
        '\\' or '\'' or '"' => $"\\{c}",
        '<' or '>' or '&' or '=' or < ' ' => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:X4}"),
        _ => c.ToString(),
    };

    internal static string Json(object? value)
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
}
