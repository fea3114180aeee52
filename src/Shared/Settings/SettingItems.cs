using System.Text;
using System.Text.Json;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Settings;

/// <summary>The text of <see cref="SettingShape.Mappings"/>: a JSON array of objects, whose values are strings or numbers.</summary>
public static class SettingItems
{
    public static string Format(IEnumerable<IReadOnlyDictionary<string, string>> items) =>
        $"[{string.Join(',', items.Select(item => Encoding.UTF8.GetString(ModelJson.Write(item))))}]";

    /// <summary>Null if the text has another form.</summary>
    internal static List<Dictionary<string, string>>? Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, new() { AllowDuplicateProperties = false });
            return document.RootElement is { ValueKind: JsonValueKind.Array } list && list.EnumerateArray().All(IsItem)
                ? [.. list.EnumerateArray().Select(Read)]
                : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null; // the last two are for half of a surrogate pair
        }
    }

    private static bool IsItem(JsonElement item) => item.ValueKind == JsonValueKind.Object
        && item.EnumerateObject().All(member => member.Value.ValueKind is JsonValueKind.String or JsonValueKind.Number);

    private static Dictionary<string, string> Read(JsonElement item) =>
        item.EnumerateObject().ToDictionary(member => member.Name, member => member.Value.ToString(), StringComparer.Ordinal);
}
