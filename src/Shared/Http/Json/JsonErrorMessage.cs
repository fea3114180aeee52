using System.Runtime.InteropServices;
using System.Text.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Http.Json;

/// <summary>Describes a JSON body that does not fit its type. A line and a column would mean little to the user of a client.</summary>
internal static class JsonErrorMessage
{
    private const int MaxShownLength = 40;

    /// <summary>The field and, when it is short, its value: <c>Availability can't be "asleep"</c>.</summary>
    internal static string Describe(JsonElement body, JsonException failure)
    {
        var path = failure.Path is { Length: > 2 } full && full.StartsWith("$.", StringComparison.Ordinal) ? full[2..] : "the body";
        if (JsonErrors.Reason(failure) is { } reason)
            return $"{path}: {reason}";
        return At(body, failure.Path ?? "$") is { } found ? $"{path} can't be {Show(found)}" : $"{path} has a value of the wrong type";
    }

    /// <summary>The parser accepts invalid UTF-8 and half a surrogate pair. Only the reading of such a key or text fails.</summary>
    internal static bool IsUnicode(JsonElement body)
    {
        var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(body));
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType is JsonTokenType.PropertyName or JsonTokenType.String)
                    _ = reader.GetString();
            }

            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Null when the path has a key with dots or brackets, which this cannot follow.</summary>
    private static JsonElement? At(JsonElement body, string path)
    {
        var at = body;
        foreach (var step in path.Replace("[", ".[", StringComparison.Ordinal).Split('.').Skip(1))
        {
            if (step.StartsWith('['))
            {
                if (at.ValueKind != JsonValueKind.Array || !int.TryParse(step.Trim('[', ']'), out var index) || index < 0
                    || index >= at.GetArrayLength())
                    return null;
                at = at[index];
            }
            else if (at.ValueKind == JsonValueKind.Object && at.TryGetProperty(step, out var next))
            {
                at = next;
            }
            else
            {
                return null;
            }
        }

        return at;
    }

    private static string Show(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "a list",
        JsonValueKind.String when value.GetString()!.Length > MaxShownLength => "this text",
        _ => value.GetRawText(),
    };
}
