using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Orchestrator.Shared.Model.Json.Contracts;

/// <summary>The failures of reading. A path is found by reading the text again, so a text without errors pays nothing for it.</summary>
public static class JsonErrors
{
    private const string WrongTypeReason = "the value has the wrong type";

    /// <summary>A name with one of these stands in brackets in a path.</summary>
    private static readonly SearchValues<char> Special = SearchValues.Create(". '/\"[]()\\\t\n\r\f\b");

    public static JsonException WrongType() => new(WrongTypeReason);

    /// <summary>The message without path and position; null if the value has the wrong type or is out of range.</summary>
    public static string? Reason(JsonException located) =>
        (located.InnerException ?? located).Message is var reason and not WrongTypeReason ? WithoutPosition(reason) : null;

    /// <param name="offset">The start of the token at which a contract has failed. A syntax error knows its own position.</param>
    internal static JsonException Locate(JsonException failure, ReadOnlySpan<byte> utf8, int offset)
    {
        var before = utf8[..offset];
        var line = failure.LineNumber ?? before.Count((byte)'\n');
        var column = failure.BytePositionInLine ?? offset - before.LastIndexOf((byte)'\n') - 1;
        var path = PathAt(utf8, offset);
        return new($"{path} (line {line + 1}, column {column + 1}): {WithoutPosition(failure.Message)}", path, line, column, failure);
    }

    private static string WithoutPosition(string message) => message.Split(" LineNumber:")[0];

    private static string PathAt(ReadOnlySpan<byte> utf8, int offset)
    {
        var steps = new List<Step>();
        var reader = new Utf8JsonReader(utf8, isFinalBlock: false, default);
        try
        {
            while (reader.Read())
            {
                var token = reader.TokenType;
                if (token is JsonTokenType.EndObject or JsonTokenType.EndArray)
                    steps.RemoveAt(steps.Count - 1);
                else if (token == JsonTokenType.PropertyName)
                    steps[^1].Name = Encoding.UTF8.GetString(reader.ValueSpan);
                else if (steps is [.., { Name: null } array])
                    array.Index++;
                if (reader.TokenStartIndex >= offset)
                    break;
                if (token is JsonTokenType.StartObject or JsonTokenType.StartArray)
                    steps.Add(new());
            }
        }
        catch (JsonException)
        {
            return "$"; // the first token is the syntax error
        }

        return "$" + string.Concat(steps);
    }

    /// <summary>The position in one open object or array.</summary>
    private sealed class Step
    {
        internal string? Name { get; set; }

        internal int Index { get; set; } = -1;

        public override string ToString() => Name is null ? $"[{Index}]" : Name.ContainsAny(Special) ? $"['{Name}']" : $".{Name}";
    }
}
